namespace FedActors.Analyses.Privacy;

/// <summary>Judges from a run's settings alone how many people it needs, so that nothing is spent to find out.</summary>
internal static class NoiseOutlook
{
    // With fewer people than this many deviations of the noise, a model of one parameter gains little over a constant.
    private const double SignalMin = 75;

    /// <summary>Returns the number of people below which the noise is likely to drown the signal.</summary>
    public static long CountPeopleNeeded(PrivateStudy run, Study study)
    {
        double noise =
            new StudyNoise(study, run.Plan.Analyses.Count)
                .For(new SumLayout().Count(SumTopic.NoisySums, "people").WithSensitivity(1)).Deviation;
        int classes = study.Label is { } label ? study.Column(label).Levels?.Count ?? 0 : 0;
        int parameters = (run.Pictures?.Outputs ?? study.Columns.Count) * (classes > 2 ? classes : 1);
        return 100 * (long)Math.Ceiling(SignalMin * noise * Math.Pow(parameters, 0.25) / 100);
    }

    /// <summary>Names what would reduce the noise in this federation.</summary>
    public static string Advise(Study study)
    {
        string sharing = study.Sites.Count >= 3 && study.Privacy!.Colluders > 1
            ? ", let the sites share the noise under masks (node.policy.colluders and person-privacy.colluders)"
            : "";
        return $"Raise epsilon, use fewer columns{sharing}, or use masks without noise, which hide only each site's own sums.";
    }
}
