using FedActors.Core.Projects;

namespace FedActors.Sites.Records;

/// <summary>Describes a project for a steward or a data-protection officer. Callers must escape the text.</summary>
internal static class ProjectSummary
{
    private const int KeyDigits = 32;

    public static IReadOnlyList<(string Heading, string Text)> Of(Project project) =>
    [
        ("Purpose", project.Purpose),
        ("People", string.Join(", ", project.People.Select(Describe))),
        ("Sites", Listed(project.Sites, "every site that the federation admits, now or later")),
        ("Data", project.DataSet switch
        {
            null => "every data set that the site offers",
            SiteRequest.DefaultDataSet => "the site's default data set",
            var name => $"the data set {name}",
        }),
        ("Columns", Listed(project.Columns, "all that the site offers")),
        ("Methods", Listed(project.Methods, "all that the site's policy allows")),
        ("Protection", string.Join("; ",
            project.RequiresMasks
                ? "the seed node sees only totals over the sites" : "the seed node may see each site's sums",
            project.RequiresPrivacy ? "every run uses differential privacy" : "no noise is required",
            "the site's own policy and disclosure threshold always apply")),
        ("Comparisons", "Two answers about almost the same people can reveal those in whom they differ. " + project.CloseQuestions switch
        {
            CloseQuestionRule.HoldBack => "The site then leaves out a few more rows, or declines (hold-back)",
            CloseQuestionRule.Ask => "The steward then decides on the second question (ask)",
            _ => "The site answers both exactly, so these people could single out a person, and logs who asked (record)",
        }),
        ("Results", "go to these people, the federation's operators and auditors, and " + (project.IsOptional
            ? "every site that does not object" : project.SharesResults
            ? "all the project's sites" : "the sites that take part")),
        ("Ends", $"after {project.Ends:yyyy-MM-dd} (UTC), or when the site withdraws its approval"),
    ];

    public static string Describe(ProjectMember member) =>
        $"{member.Name} (key {member.Key[..Math.Min(KeyDigits, member.Key.Length)]})";

    private static string Listed(IReadOnlyList<string>? names, string all) => names is null ? all : string.Join(", ", names);
}
