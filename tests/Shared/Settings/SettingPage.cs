using System.Text;
using FedActors.Configuration.Declarations;

namespace FedActors.Configuration;

/// <summary>Writes all settings as a page of the documentation.</summary>
internal static class SettingPage
{
    public static string Of(IEnumerable<SettingFile> files)
    {
        var text = new StringBuilder("""
            # Configuration

            A configuration is a [HOCON](HOCON.md) file and needs only what differs from the defaults. `--set run.cohort=5` changes a setting on the command line,
            and `fedactors settings run.cohort` explains one there. This page and the files in `hocon` are written from the declarations in the code.

            The column "takes effect" names the places where a setting counts: a file for `run`, for `simulate` or for `start`, and the file of a
            `seed`, a `node` or a `region`. Only seeds write those marked `store`. A setting that is written anywhere else, or whose condition does not
            hold, gets a warning with its file and line, on standard error or in the log. The settings that choose data (`data.set`, `data.where` and
            their neighbours, `data.sql`, `node.data-sets`) are refused there. Two things get no warning: a default that is merely repeated, and the run's
            own file where a node includes it, because the seeds check that file.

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
            text.Append("\n| setting | may be | default | | takes effect |\n| --- | --- | --- | --- | --- |\n");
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
