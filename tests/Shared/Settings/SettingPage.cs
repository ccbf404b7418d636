using System.Text;
using FedActors.Configuration.Declarations;

namespace FedActors.Configuration;

/// <summary>Generates the settings reference, docs/reference/settings.md.</summary>
internal static class SettingPage
{
    public static string Of(IEnumerable<SettingFile> files)
    {
        var text = new StringBuilder("""
            # Configuration

            A configuration is a [HOCON](settings-syntax.md) file that contains only the settings that differ from the defaults.
            `--set run.cohort=5` overrides a setting on the command line, and `fedactors settings run.cohort` describes it.
            This page and the reference files in `hocon` are generated from the declarations in the code.

            The column "takes effect" lists the files in which a setting applies, and any conditions:

            * `run`, `simulate`, `start`: a run file given to that command.
            * `seed`, `node`, `region`: the file of a seed node, a node, or a region's seed node.
            * `store`: written only by seed nodes, into a run's stored settings.

            A setting that appears in another file, or whose condition is not met, causes a warning with its file and line, on
            standard error or in the log. For settings that select data (`data.set`, `data.where` and related settings,
            `data.sql`, `node.data-sets`) this is an error instead. There is no warning for a setting that repeats its default,
            or for a run file that a node includes, because the seed nodes check that file.

            """);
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
                text.Append($"| `{name}` | {Cell(entry.Type)} | {(entry.Default.Length > 0 ? $"`{entry.Default}`" : "")} | {Cell(entry.Sentence)} | {entry.Scope?.Words} |\n");
            }

            Rows(text, entry.Inner, entry.IsSection ? $"{name}." : $"{name}[].");
        }
    }

    private static string Cell(string sentence) => sentence
        .Replace("|", "\\|", StringComparison.Ordinal).Replace("<", "&lt;", StringComparison.Ordinal).Replace("*", "\\*", StringComparison.Ordinal).Replace("\n", "<br>", StringComparison.Ordinal);
}
