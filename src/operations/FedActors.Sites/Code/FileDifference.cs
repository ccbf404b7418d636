using DiffPlex.DiffBuilder;
using DiffPlex.DiffBuilder.Model;

namespace FedActors.Sites.Code;

/// <summary>One file in two versions of a run's code. At least one version has it.</summary>
internal sealed class FileDifference(CodeFile? before, CodeFile? after)
{
    // A comparison takes quadratic time at worst, so longer files are shown in full.
    private const int ComparedLinesMax = 10_000, ContextLines = 3;

    private readonly string? _text = after?.Text;

    public CodeFile File { get; } = after ?? before!;

    public FileChange Change { get; } = before is null ? FileChange.New : after is null ? FileChange.Removed
        : before.Digest == after.Digest ? FileChange.Unchanged : FileChange.Changed;

    public bool IsUnreadable => after is not null && _text is null;

    /// <summary>The name comes last, so that it cannot imitate the rest.</summary>
    public override string ToString() => $"{SettingType.Kebab(Change),-9} {File.Content.Length,9} bytes  "
        + (IsUnreadable ? $"binary, unreadable, SHA-256 {File.Digest}  " : "") + SafeText.Line(File.Name);

    public IEnumerable<CodeLine> Lines()
    {
        if (_text is null || Change == FileChange.Unchanged)
        {
            yield break;
        }

        yield return new(CodeLineKind.Heading, $"=== {SafeText.Line(File.Name)}");
        List<DiffPiece> pieces = Compare(before?.Text, _text);
        bool isSkipping = false;
        foreach ((int at, DiffPiece piece) in pieces.Index())
        {
            bool isShown = pieces[Math.Max(0, at - ContextLines)..Math.Min(pieces.Count, at + ContextLines + 1)]
                .Exists(near => near.Type != ChangeType.Unchanged);
            if (isShown || !isSkipping)
            {
                yield return isShown ? LineOf(piece) : new(CodeLineKind.Same, "  ...");
            }

            isSkipping = !isShown;
        }
    }

    private static List<DiffPiece> Compare(string? earlier, string text)
    {
        // Python also ends a line, and so a comment, at a lone carriage return.
        static string[] LinesOf(string whole) => whole.TrimEnd('\r', '\n').Split(["\r\n", "\r", "\n"], StringSplitOptions.None);
        string[] lines = LinesOf(text);
        return earlier is not null && LinesOf(earlier) is var old && Math.Max(old.Length, lines.Length) <= ComparedLinesMax
            ? InlineDiffBuilder.Diff(string.Join('\n', old), string.Join('\n', lines), ignoreWhiteSpace: false).Lines
            : [.. lines.Select((line, at) => new DiffPiece(line, ChangeType.Inserted, at + 1))];
    }

    private static CodeLine LineOf(DiffPiece piece)
    {
        (CodeLineKind kind, char mark) = piece.Type switch
        {
            ChangeType.Inserted => (CodeLineKind.Added, '+'),
            ChangeType.Deleted => (CodeLineKind.Removed, '-'),
            _ => (CodeLineKind.Same, ' '),
        };
        return new(kind, $"{piece.Position,5} {mark} {SafeText.Visible(piece.Text.Replace("\t", "    "))}");
    }
}

internal enum FileChange { New, Changed, Unchanged, Removed }

internal enum CodeLineKind { Heading, Same, Added, Removed }

internal readonly record struct CodeLine(CodeLineKind Kind, string Text)
{
    /// <summary>Repeats the mark on each row. If a terminal wrapped the line, its text could imitate another mark.</summary>
    public IEnumerable<string> Wrap(int columns)
    {
        string gutter = Kind switch { CodeLineKind.Added => "    > + ", CodeLineKind.Removed => "    > - ", _ => "    >   " };
        var row = new StringBuilder();
        int used = 0;
        foreach (Rune character in Text.EnumerateRunes())
        {
            // Terminals disagree on which characters are wide.
            int width = character.IsAscii ? 1 : 2;
            if ((used += width) > columns)
            {
                yield return row.ToString();
                used = row.Clear().Append(gutter).Length + width;
            }

            row.Append(character.ToString());
        }

        yield return row.ToString();
    }
}
