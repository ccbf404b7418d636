namespace FedActors.Sites.Records;

/// <summary>Describes a run's code, and whom a site trusts with code. Callers must escape the text.</summary>
internal static class CodeSummary
{
    public static (string Heading, string Text)[] Of(SiteRequest run) => (run.Description.Method.Code, run.Code) switch
    {
        (_, { } code) =>
        [
            ("Code", $"the run brings {code.Entry ?? "code"}, digest {code.Digest}. An approval also admits these files "
                + "for other runs"),
            ("Sent by", code.Signer is { } signer
                ? $"{ProjectSummary.Describe(signer.Person)}; this site has verified the signature"
                : "not verified: no researcher of a project that this site has approved has signed the run"),
            ("Requires", (code.Requirements is [_, ..] named ? string.Join(", ", named) : "no packages")
                + (code.Python is { } python ? $"; runs with {python}" : "")
                + (code.OtherVersions is { } others ? $", which has {string.Join(", ", others)} instead" : "")),
            ("Confined by", $"{code.Sandbox}" + (code.Readable is [_, ..] files
                ? $"; it can read, without this site's filters, {string.Join(", ", files)}" : "")
                + (code.GetsSiteSettings ? "; it receives this site's trainer.settings and trainer.arguments" : "")),
        ],
        ({ Archive: { } digest } named, _) =>
            [("Code", $"{named.Name}, digest {digest}; this request covers only a copy that the site has installed")],
        ({ } named, _) => [("Code", $"this site's own copy of {named}")],
        _ => [],
    };

    public static string Trust(Approval decision) => (decision.Trusted is [_, ..] people
        ? $"Code that {string.Join(" or ", people.Select(ProjectSummary.Describe))} signs for the project {decision.Run} runs "
            + "without review"
        : $"Nobody in the project {decision.Run} is trusted with code") + $", as decided by {decision.By}";
}
