namespace FedActors.Reports.Studies;

/// <summary>Explains the differential privacy of a study.</summary>
internal static class GuaranteeText
{
    /// <summary>Returns two sentences: what is guaranteed, and against whom.</summary>
    public static string Of(Study study)
    {
        StudyGuarantee own = study.Privacy!;
        string unit = own.HasGroups ? "one person's rows" : "a person with one row";
        string place = own.SitesPerPerson == 1 ? "one site" : $"up to {own.SitesPerPerson} sites";
        string others = own.Colluders == study.Sites.Count - 1 ? "whatever the other sites do"
            : own.Colluders == 0
                ? "provided that no site helps them" : $"even with the help of {Figures.Count(own.Colluders, "site")}";
        return $"Noise was added so that including or omitting {unit} at {place} makes any result at most "
            + $"{Math.Ceiling(100 * Math.Exp(own.Epsilon)) / 100} times as likely, apart from a chance of 1 in "
            + $"{1 / own.Delta:#,0} "
            + $"(differential privacy with epsilon {own.Epsilon}). On a cluster, this holds against the researcher and the seed "
            + $"node, {others}.";
    }

    public static IEnumerable<string> Budgets(Study study) => (study.Privacy?.Budgets?.AsEnumerable() ?? [])
        .GroupBy(each => each.Value, each => each.Key).Select(same => $"Budget at {string.Join(", ", same)}: {same.Key}.")
        .Concat(study.Privacy?.StoredOn is { } day
            ? [$"The sites reused their stored answers of {day:yyyy-MM-dd}. Another random seed buys new ones."] : []);

    public static IEnumerable<string> Paragraphs(Study study) => Budgets(study).Prepend(Of(study));
}
