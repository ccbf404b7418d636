using System.Text;
using FedActors.Configuration.Declarations;

namespace FedActors.Configuration;

/// <summary>Writes the files in <c>hocon</c> that explain every setting.</summary>
internal static class SettingText
{
    private const int LineMax = 150;

    extension(SettingFile file)
    {
        /// <summary>The whole file, with each setting's description followed by its default.</summary>
        public string Text
        {
            get
            {
                var text = new StringBuilder();
                Comment(text, file.Head, "");
                text.Append('\n');
                IReadOnlyList<SettingEntry> entries = file.ForUsers().Entries;
                foreach ((int i, SettingEntry entry) in entries.Index())
                {
                    text.Append(i > 0 && (entry.IsSection || entries[i - 1].IsSection) ? "\n" : "");
                    Write(text, entry, "");
                }

                return text.ToString();
            }
        }
    }

    private static void Comment(StringBuilder text, string sentence, string indent)
    {
        foreach (string line in SettingFile.Lines(sentence, LineMax - indent.Length))
        {
            text.Append(indent).Append(line.Length == 0 ? "#" : "# ").Append(line).Append('\n');
        }
    }

    private static void Write(StringBuilder text, SettingEntry entry, string indent)
    {
        if (entry.Sentence.Length > 0)
        {
            Comment(text, entry.Sentence, indent);
        }

        if (!entry.IsSection)
        {
            WriteItem(text, entry.Inner, indent);
            text.Append(indent).Append(entry.Name).Append(" = ").Append(entry.Default).Append('\n');
            return;
        }

        text.Append(indent).Append(entry.Name).Append(" {\n");
        foreach (SettingEntry inner in entry.Inner)
        {
            Write(text, inner, indent + "  ");
        }

        text.Append(indent).Append("}\n");
    }

    /// <summary>Describes the settings of a list's entries in a comment above the list, which is empty by default.</summary>
    private static void WriteItem(StringBuilder text, IReadOnlyList<SettingEntry> settings, string indent)
    {
        if (settings.Count == 0)
        {
            return;
        }

        text.Append(indent).Append("# Each entry has\n");
        foreach (SettingEntry each in settings)
        {
            text.Append(indent).Append("#   ").Append(each.Name.PadRight(settings.Max(other => other.Name.Length))).Append("  ").Append(each.Sentence)
                .Append(each.Default.Length > 0 ? $" Default: {each.Default}.\n" : "\n");
        }
    }
}
