using System.Text;
using FedActors.Configuration.Declarations;

namespace FedActors.Configuration;

/// <summary>Generates the settings reference, docs/reference/settings.md.</summary>
internal static class SettingPage
{
    private const string Introduction = """
        # Settings

        A run file or kit contains only the settings that differ from the defaults, in [HOCON](settings-syntax.md).
        `--set run.cohort=5` overrides a setting on the command line, and `fedactors settings run.cohort` describes it.
        This page and the reference files in `hocon` are generated from the declarations in the code.

        ## Common settings

        Most tasks need only these settings. They go into the run file, unless the heading names another file.
        Each name leads to the section that has its default and its full description.

        """;

    private const string ScopeLegend = """

        ## Where a setting takes effect

        The rest of this page lists all settings.
        The column "takes effect" lists the files in which a setting applies, and any conditions:

        * `run`, `simulate`, `start`: a run file given to that command.
        * `seed`, `node`, `region`: the file of a seed node, a node, or a region's seed node.
        * `store`: written only by seed nodes, into a run's stored settings.

        A setting that appears in another file, or whose condition is not met, causes a warning with its file and line, on
        standard error or in the log. For settings that select data (`data.set`, `data.where` and related settings,
        `data.sql`, `node.data-sets`) this is an error instead. There is no warning for a setting that repeats its default,
        or for a run file that a node includes, because the seed nodes check that file.

        A setting that is marked *protects* must take effect. Otherwise the run is refused, or the node whose file has the
        setting declines new runs. There is only a warning if the run has begun, if there is nothing to protect, if the
        file switches the protection off, as with `privacy.mechanism = none`, or in a region's file.
        A new run with `model.kind = auto` is also refused if it states a setting that only other models use.

        """;

    public static string Of(IReadOnlyList<SettingFile> files)
    {
        var text = new StringBuilder(Introduction);
        AppendCommonSettings(text, files);
        text.Append(ScopeLegend);
        foreach (SettingFile file in files)
        {
            text.Append($"\n## hocon/{file.Name}\n\n{file.Head.Split("\n\n")[0]}\n");
            SettingEntry[] single = [.. file.Entries.Where(entry => !entry.IsSection)];
            Table(text, single);
            foreach (SettingEntry section in file.Entries.Except(single))
            {
                text.Append($"\n### {section.Name}\n");
                text.Append(section.Sentence.Length > 0 ? $"\n{section.Sentence}\n" : "");
                Table(text, section.Inner);
            }
        }

        return text.ToString();
    }

    private static void AppendCommonSettings(StringBuilder text, IReadOnlyList<SettingFile> files)
    {
        foreach ((string task, string[] paths) in CommonSettings.ByTask)
        {
            text.Append($"\n### {task}\n\n| setting | allowed values | summary |\n| --- | --- | --- |\n");
            foreach (string path in paths)
            {
                AppendSummary(text, path, files);
            }
        }
    }

    private static void AppendSummary(StringBuilder text, string path, IReadOnlyList<SettingFile> files)
    {
        // SettingFilesTests reports a name that is not declared.
        SettingFile? file = files.FirstOrDefault(each => each.Settings.Any(setting => setting.Path == path));
        if (file is null)
        {
            return;
        }

        SettingEntry entry = file.Settings.First(setting => setting.Path == path).Entry;
        string anchor = path.Contains('.') ? path.Split('.')[0] : $"hocon{file.Name.Replace(".", "", StringComparison.Ordinal)}";
        string firstSentence = entry.Sentence.Split(". ")[0].TrimEnd('.');
        text.Append($"| [`{path}`](#{anchor}) | {Cell(entry.Type)} | {Cell(firstSentence)}. |\n");
    }

    private static void Table(StringBuilder text, IReadOnlyList<SettingEntry> entries)
    {
        if (entries.Count > 0)
        {
            text.Append("\n| setting | allowed values | default | description | takes effect |\n| --- | --- | --- | --- | --- |\n");
            Rows(text, entries, "");
        }
    }

    private static void Rows(StringBuilder text, IEnumerable<SettingEntry> entries, string path)
    {
        foreach (SettingEntry entry in entries)
        {
            string name = path + entry.Name;
            if (!entry.IsSection || entry.Sentence.Length > 0)
            {
                string usual = entry.Default.Length > 0 ? $"`{entry.Default}`" : "";
                string scope = entry.Scope?.Words + (entry.Protection is null ? "" : " (*protects*)");
                text.Append($"| `{name}` | {Cell(entry.Type)} | {usual} | {Cell(entry.Sentence)} | {scope} |\n");
            }

            Rows(text, entry.Inner, entry.IsSection ? $"{name}." : $"{name}[].");
        }
    }

    private static string Cell(string sentence) => sentence
        .Replace("|", "\\|", StringComparison.Ordinal).Replace("<", "&lt;", StringComparison.Ordinal).Replace("*", "\\*", StringComparison.Ordinal).Replace("\n", "<br>", StringComparison.Ordinal);
}
