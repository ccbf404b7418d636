namespace FedActors.Cli.Site;

/// <summary><c>fedactors audit</c>: exports the seed nodes' or a site's log by project, and checks its hash chain.</summary>
internal static class AuditCommand
{
    private static readonly Option<string?> Project = Options.Text("--project", "NAME", "Export only this project.");
    private static readonly Option<string?> Csv =
        Options.Text("--csv", "FILE", "Export all fields as CSV to this file. Use '-' for standard output.");

    public static Command Build() => new DocumentedCommand(
        "audit", "Export who asked what, who approved and what left. An operator's or auditor's kit gives the seed nodes' "
            + "log, and a node's kit gives that site's.",
        "fedactors audit --kit kits/olga", "fedactors audit --project heart --kit kits/anna --csv heart.csv")
    {
        Project, Csv, KitOptions.Chosen, Options.Set, Options.Json,
    }.Does(parsed =>
    {
        SiteRecords? site = KitOptions.FindSite(parsed);
        if (parsed.WantsJson && parsed.GetValue(Csv) is not null)
        {
            throw new UsageException("--csv and --json both choose the format; remove one of them.");
        }

        if (site is not null && KitOptions.NamesSeeds(parsed))
        {
            throw new UsageException("--seed has no effect with a node's kit, whose log is read from its files; remove it.");
        }

        List<string> lines = site is null ? Download(parsed) : [];
        LogCheck check = site is null ? LogCheck.OfSeeds(lines, noted: null) : LogCheck.Of(site, noted: null);
        Export(parsed, site, site is null ? lines.Select(Parse) : SiteLogQuery.WithProjects(SiteLog.Read(site.State)));
        ErrorLine.Warn([.. check.Damage, .. check.Warnings]);
        return check.Damage.Any() ? ExitCode.BadInput : ExitCode.Done;
    });

    private static List<string> Download(ParseResult parsed)
    {
        using ClusterConnection connection = KitOptions.Open(parsed, isForNodes: true);
        return connection.Ask(async client =>
        {
            List<string> lines = [];
            for (int after = 0; await client.AuditAsync(after) is { Lines.Count: > 0 } page; after = page.Last)
            {
                lines.AddRange(page.Lines);
            }

            return lines;
        });
    }

    private static SiteLogEntry Parse(string line) => JsonLines.Parse(line, SiteJson.Default.SiteLogEntry)
        ?? new SiteLogEntry(default, SiteLogEvent.Damaged, "damaged", "this line of the log cannot be read");

    private static void Export(ParseResult parsed, SiteRecords? site, IEnumerable<SiteLogEntry> entries)
    {
        if (parsed.GetValue(Project) is { } project)
        {
            // A mistyped name must not look like a project that disclosed nothing. A damaged line may belong to any project.
            string[] known = [.. entries.Select(entry => entry.Project).OfType<string>().Distinct()];
            entries = known.Contains(project)
                ? entries.Where(entry => entry.Project == project || entry.Event == SiteLogEvent.Damaged)
                : throw new UsageException(SafeText.Line($"the log has no project named '{project}'. Projects in the log: "
                    + $"{string.Join(", ", known.DefaultIfEmpty("none"))}."));
        }

        string? csv = parsed.GetValue(Csv);
        IEnumerable<string> pieces = csv is not null ? SiteLogCsv.Lines(entries, withNoise: false)
            : parsed.WantsJson ? SiteLogCommand.Json(entries)
            : entries.SelectMany(Lines).DefaultIfEmpty("No entries.").Select(line => $"{line}\n");
        if (csv is null or "-")
        {
            SiteLogCommand.Write(Console.OpenStandardOutput(), pieces);
            return;
        }

        SiteLogCommand.Export(csv, site, pieces);
    }

    private static IEnumerable<string> Lines(SiteLogEntry entry)
    {
        static string? Named(string label, string? name) => name is null ? null : $"{label} {name}";
        string?[] about = [Named("project", entry.Project), Named("run", entry.Run), Named("by", entry.By)];
        string text = $"{string.Join(", ", about.OfType<string>())}: {entry.Summary} ({SiteText.Details(entry)})";
        return SiteText.Values(entry).Select(line => $"    {line}").Prepend(
            $"{SiteText.Time(entry.Time)}  {SettingType.Kebab(entry.Event),-8}  {SafeText.Line(text.TrimStart(':', ' '))}");
    }
}
