namespace FedActors.Reports.Tabular.Studies;

/// <summary>Finds the sites and rows behind a study's result.</summary>
internal static class StudyBasis
{
    public static ModelBasis Read(StudyResult result)
    {
        IEnumerable<string> idle = result.Participants.Sites.Where(site => site.Analysed == 0).Select(site => site.Site);
        string[] sites = [.. result.Study.Sites.Intersect(result.Attendance?.ListFitted() ?? result.Study.Sites).Except(idle)];
        long? trainingRows =
            result.Analyses is [{ Statistics: { } statistics }] && statistics.TryGetValue("trainingRows", out double rows)
                ? (long)rows : null;
        var all = new ModelBasis(sites.Length, sites, result.Participants.Analysed, trainingRows);
        string[] steady = [.. sites.Intersect(result.Attendance?.ListThroughout() ?? sites)];
        return all with { Throughout = steady.Length == sites.Length ? all : CountPart(result.Participants, steady) };
    }

    /// <summary>Uses only the counts that the result shows for single sites, so that no withheld count follows from it.</summary>
    private static ModelBasis CountPart(Participants participants, string[] sites)
    {
        long?[] rows = [.. sites.Select(name => participants.Sites.FirstOrDefault(site => site.Site == name)?.Analysed)];
        return new ModelBasis(sites.Length, sites, rows.Contains(null) ? null : rows.Sum(), TrainingRows: null);
    }
}
