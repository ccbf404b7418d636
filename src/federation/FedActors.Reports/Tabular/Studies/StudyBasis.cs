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
        return new ModelBasis(sites.Length, sites, result.Participants.Analysed, trainingRows);
    }
}
