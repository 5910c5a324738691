/** Pages that load on demand. They share one file, because many small chunks compress badly. */
export { AboutPage } from '../pages/about/aboutPage.tsx';
export { FrameworkPage } from '../pages/frameworks/frameworkPage.tsx';
export { FrameworksPage } from '../pages/frameworks/frameworksPage.tsx';
export { MaintenancePage } from '../pages/maintenance/maintenancePage.tsx';
export { StagesPage } from '../pages/stages/stagesPage.tsx';
export { WastePage } from '../pages/waste/wastePage.tsx';
