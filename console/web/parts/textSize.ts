/** Sizes in the code are pixels at this font size, and grow with the one that the user chose. */
const USUAL_FONT_PX = 16;

export const rem = (pixels: number): string => `${pixels / USUAL_FONT_PX}rem`;

/** Returns 2 if the browser is set to 200 % text. For what CSS cannot scale, such as a canvas. */
export const textScale = (): number =>
  Number.parseFloat(getComputedStyle(document.documentElement).fontSize) / USUAL_FONT_PX;
