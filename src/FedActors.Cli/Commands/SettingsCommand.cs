namespace FedActors.Cli.Commands;

/// <summary><c>fedactors settings</c>: explains the settings of a configuration file.</summary>
internal static class SettingsCommand
{
    private const int Width = 110, BriefMatchesMax = 12;

    public static Command Build()
    {
        var path = new Argument<string?>("PATH")
        {
            Description = "A setting or a section, such as run.cohort or data.csv, or a word to search for. Default: list all "
                + "sections.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return new DocumentedCommand(
            "settings", "Find and explain settings: their effect, allowed values and defaults.",
            "fedactors settings straggler", "fedactors settings run", "fedactors settings data.csv.label")
        {
            path, Options.Verbose,
        }.Does(parsed => Console.Out.WriteLine(string.Join(Environment.NewLine, Explain(parsed.GetValue(path), parsed.IsBrief))));
    }

    /// <exception cref="UsageException">No setting or section has the given name, or mentions it.</exception>
    internal static IEnumerable<string> Explain(string? wanted, bool isBrief = false)
    {
        (string Path, SettingEntry Entry)[] top =
            [.. new[] { TabularSettings.Reader.RunReference, ReferenceConfiguration.Seed, TabularSettings.Reader.NodeReference, ScenarioSettings.Reference }.SelectMany(file => file.ForUsers().Entries).Select(entry => (entry.Name, entry))];
        if (wanted is null)
        {
            return [.. top.SelectMany(each => Lines(each.Path, each.Entry)), "", "To see the settings in a section, run "
                + "fedactors settings PATH."];
        }

        (string Path, SettingEntry Entry)[] all = [.. top.SelectMany(each => WithInner(each.Path, each.Entry))];
        // Also match the last part of a path, so that "cohort" finds run.cohort.
        (string Path, SettingEntry Entry)[] found = [.. all.Where(each => each.Path == wanted)];
        bool isWord = found is [] && !wanted.Contains('.', StringComparison.Ordinal);
        (string Path, SettingEntry Entry)[] related = isWord ? [.. SettingSearch.Find(wanted, all)] : [];
        found = found.Length > 0 ? found : [.. all.Where(each => each.Path.EndsWith($".{wanted}", StringComparison.Ordinal))];
        if (found is [] && related is [])
        {
            string nearest = Names.Nearest(wanted.ToLowerInvariant().Replace('_', '-'), all.Select(each => each.Path).Concat(all.Select(each => each.Entry.Name))) is { } name ? $" Did you mean {name}?" : "";
            throw new UsageException($"there is no setting {wanted}.{nearest} Run fedactors settings to list the sections.");
        }

        string[] explained = [.. found.SelectMany(each => Lines(each.Path, each.Entry)
            .Concat(each.Entry.Inner.SelectMany(inner => Lines($"{each.Path}.{inner.Name}", inner))))];
        string[] listed = [.. ListMatches([.. related.Except(found)], isBrief)];
        if (isBrief && isWord && SettingSearch.IsTopic(wanted))
        {
            // The usual meaning of the word comes before a setting that only has it as its last name.
            return ListMatches(related, isBrief);
        }

        return explained is [] || listed is [] ? [.. explained, .. listed] : [.. explained, "", "Related settings:", .. listed];
    }

    private static IEnumerable<string> ListMatches((string Path, SettingEntry Entry)[] matches, bool isBrief)
    {
        if (matches is [])
        {
            return [];
        }

        (string Path, SettingEntry Entry)[] shown = isBrief ? [.. matches.Take(BriefMatchesMax)] : matches;
        int indent = shown.Max(each => each.Path.Length) + 2;
        IEnumerable<string> lines =
            from each in shown
            from line in SettingFile.Lines(Summarise(each.Entry), Width - indent).Index()
            select $"{(line.Index == 0 ? each.Path : "").PadRight(indent)}{line.Item}";
        string more = shown.Length < matches.Length ? $" --verbose lists {matches.Length - shown.Length} more." : "";
        return [.. lines, "", $"To read about one, run fedactors settings {matches[0].Path}.{more}"];
    }

    private static string Summarise(SettingEntry entry) =>
        entry.Sentence.Split([". ", "\n"], StringSplitOptions.None)[0].TrimEnd('.');

    private static IEnumerable<(string Path, SettingEntry Entry)> WithInner(string path, SettingEntry entry) =>
        entry.Inner.SelectMany(inner => WithInner($"{path}.{inner.Name}", inner)).Prepend((path, entry));

    private static IEnumerable<string> Lines(string path, SettingEntry entry) =>
        SettingFile.Lines(entry.Sentence, Width).Where(line => line.Length > 0)
            .Concat(entry.Scope is { } scope ? SettingFile.Lines($"Takes effect in: {scope.Words}.", Width) : []).Select(line => $"    {line}")
            .Prepend(entry.IsSection ? $"{path} {{ }}" : $"{path} = {entry.Default}   ({entry.Type})");
}
