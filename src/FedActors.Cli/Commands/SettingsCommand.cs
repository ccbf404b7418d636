namespace FedActors.Cli.Commands;

/// <summary><c>fedactors settings</c>: explains the settings of a configuration file.</summary>
internal static class SettingsCommand
{
    private const int Width = 110;

    public static Command Build()
    {
        var path = new Argument<string?>("PATH") { Description = "A setting or a section, such as run.cohort or data.csv. "
            + "Default: list all sections.", Arity = ArgumentArity.ZeroOrOne };
        return new DocumentedCommand("settings", "Explain settings: their effect, allowed values and defaults.",
            "fedactors settings run", "fedactors settings data.csv.label") { path }.Does(parsed => Console.Out.WriteLine(string.Join(Environment.NewLine, Explain(parsed.GetValue(path)))));
    }

    /// <exception cref="UsageException">No setting or section has the given name.</exception>
    internal static IEnumerable<string> Explain(string? wanted)
    {
        (string Path, SettingEntry Entry)[] top =
            [.. new[] { ReferenceConfiguration.Run, ReferenceConfiguration.Seed, ReferenceConfiguration.Node, ScenarioSettings.Reference }.SelectMany(file => file.Entries).Select(entry => (entry.Name, entry))];
        if (wanted is null)
        {
            return [.. top.SelectMany(each => Lines(each.Path, each.Entry)), "", "To see the settings in a section, run "
                + "fedactors settings PATH."];
        }

        (string Path, SettingEntry Entry)[] all = [.. top.SelectMany(each => WithInner(each.Path, each.Entry))];
        // Also match the last part of a path, so that "cohort" finds run.cohort.
        (string Path, SettingEntry Entry)[] found = [.. all.Where(each => each.Path == wanted)];
        found = found.Length > 0 ? found : [.. all.Where(each => each.Path.EndsWith($".{wanted}", StringComparison.Ordinal))];
        if (found.Length == 0)
        {
            string nearest = Names.Nearest(wanted.ToLowerInvariant().Replace('_', '-'), all.Select(each => each.Path).Concat(all.Select(each => each.Entry.Name))) is { } name ? $" Did you mean {name}?" : "";
            throw new UsageException($"there is no setting {wanted}.{nearest} Run fedactors settings to list the sections.");
        }

        return found.SelectMany(each => Lines(each.Path, each.Entry).Concat(each.Entry.Inner.SelectMany(inner => Lines($"{each.Path}.{inner.Name}", inner))));
    }

    private static IEnumerable<(string Path, SettingEntry Entry)> WithInner(string path, SettingEntry entry) =>
        entry.Inner.SelectMany(inner => WithInner($"{path}.{inner.Name}", inner)).Prepend((path, entry));

    private static IEnumerable<string> Lines(string path, SettingEntry entry) =>
        SettingFile.Lines(entry.Sentence, Width).Where(line => line.Length > 0)
            .Concat(entry.Scope is { } scope ? SettingFile.Lines($"Takes effect in: {scope.Words}.", Width) : []).Select(line => $"    {line}")
            .Prepend(entry.IsSection ? $"{path} {{ }}" : $"{path} = {entry.Default}   ({entry.Type})");
}
