namespace FedActors.Cli.Local;

/// <summary>The option of <c>init</c> that gives a setting to one site, such as the conversion of its unit.</summary>
internal static class InitSiteSettings
{
    public static Option<string[]> Option { get; } = Options.Several("--set-at", "SITE:path=value", "Add a setting to one "
        + "site's node.conf, such as a conversion with data.derive.");

    public static string Format(string site, string setting) => $"{Option.Name} {CommandText.Quote($"{site}:{setting}")}";

    /// <exception cref="UsageException">A value is malformed, or names no site.</exception>
    public static IReadOnlyList<InitSite> Apply(IReadOnlyList<InitSite> sites, string[] values)
    {
        ILookup<string, string> bySite = values.Select(Parse).ToLookup(each => each.Site, each => each.Setting);
        string[] known = [.. sites.Select(site => site.Name)];
        if (bySite.Select(own => own.Key).Except(known).FirstOrDefault() is { } unknown)
        {
            throw new UsageException($"{Option.Name} names {unknown}, but the command has no site of that name.");
        }

        return [.. sites.Select(site => site with { Settings = [.. site.Settings, .. bySite[site.Name]] })];
    }

    private static (string Site, string Setting) Parse(string value)
    {
        if (value.Split(':', 2) is not [var site, var setting] || site.Contains('=') || setting.IndexOf('=') < 1)
        {
            throw new UsageException($"{Option.Name} is '{Passwords.Hide(value)}'; expected SITE:path=value, for example "
                + "east:data.csv.dates=day-first.");
        }

        if (!InitPlan.IsOfNode(setting, hasImages: true) && !setting.StartsWith("data.derive.", StringComparison.Ordinal))
        {
            throw new UsageException($"{setting.Split('=')[0]} is no setting of one site. Give it to the run with --set.");
        }

        return (site, HoconDocument.QuoteWindowsPath(setting));
    }
}
