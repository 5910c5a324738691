/** Pages and forms that load on demand. They share one file, because small chunks compress badly. */

export { perform } from '../actions/perform.ts';
export { AboutPage } from '../pages/about/aboutPage.tsx';
export { ActivityPage } from '../pages/activity/activityPage.tsx';
export { FrameworkPage } from '../pages/frameworks/frameworkPage.tsx';
export { FrameworksPage } from '../pages/frameworks/frameworksPage.tsx';
export { GraphBlock } from '../pages/job/graph/graphBlock.tsx';
export { RevisionChange } from '../pages/job/revisionChange.tsx';
export { Revisions } from '../pages/job/revisions.tsx';
export { BulkForm } from '../pages/jobs/bulkForm.tsx';
export { NewJobForm } from '../pages/jobs/newJobForm.tsx';
export { MaintenancePage } from '../pages/maintenance/maintenancePage.tsx';
export { PoolsPage } from '../pages/pools/poolsPage.tsx';
export { RolePage } from '../pages/roles/rolePage.tsx';
export { StagesPage } from '../pages/stages/stagesPage.tsx';
export { FilesTab } from '../pages/task/files/filesTab.tsx';
export { WastePage } from '../pages/waste/wastePage.tsx';
export { Editor } from '../parts/yaml/editor.tsx';
export { WhatIf } from '../parts/yaml/whatIf.tsx';
