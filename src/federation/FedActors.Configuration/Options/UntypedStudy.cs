namespace FedActors.Configuration.Options;

/// <summary>For the study code that does not take <see cref="StudyOptions"/> yet. Do not add callers.</summary>
internal static class UntypedStudy
{
    extension(FederationOptions options)
    {
        public StudyPlan? Study => (options as StudyOptions)?.Plan;

        public bool MasksByDefault => options is StudyOptions { MasksByDefault: true };

        public FederationOptions ForStudyOf(int sites) => options is StudyOptions study ? study.ForStudyOf(sites) : options;

        public IStudySource QueriesFor(Study study) => PrivateRuns.QueriesFor((StudyOptions)options, study);
    }
}
