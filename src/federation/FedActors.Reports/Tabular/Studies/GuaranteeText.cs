namespace FedActors.Reports.Tabular.Studies;

/// <summary>Explains the differential privacy of a study.</summary>
internal static class GuaranteeText
{
    /// <inheritdoc cref="StudyGuarantee.Describe"/>
    public static string Of(Study study) => study.DescribePrivacy()!;

    public static IEnumerable<string> Budgets(Study study) => (study.Privacy?.Budgets?.AsEnumerable() ?? [])
        .GroupBy(each => each.Value, each => each.Key).Select(same => $"Budget at {string.Join(", ", same)}: {same.Key}.")
        .Concat(study.Privacy?.StoredOn is { } day
            ? [$"The sites reused their stored answers of {day:yyyy-MM-dd}. Another random seed buys new ones."] : []);

    public static IEnumerable<string> Paragraphs(Study study) => Budgets(study).Prepend(Of(study));
}
