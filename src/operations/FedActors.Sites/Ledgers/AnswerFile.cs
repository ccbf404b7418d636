using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Ledgers;

/// <summary>
/// The stored answers to one question. A second file grows by one byte after each answer, which shows if whole lines are lost.
/// </summary>
internal sealed class AnswerFile(string state, string question)
{
    public const string Damage =
        "the site's stored answers are damaged or were deleted. Start the run with another random seed (--set seed=NUMBER)";

    private readonly string _path = Path.Combine(state, PrivateLedger.Folder, $"{question}.jsonl");

    public bool HasAnswers => JsonLines.Read(_path, PrivateJson.Default.NoisyAnswer).Any(line => line?.Values is [_, ..]);

    private FileInfo Tally => new(Path.ChangeExtension(_path, ".count"));

    public static string[] ListQuestions(string state)
    {
        string folder = Path.Combine(state, PrivateLedger.Folder);
        return [.. (Directory.Exists(folder) ? Directory.GetFiles(folder, "*.jsonl") : [])
            .Select(file => Path.GetFileNameWithoutExtension(file)).Where(name => name.Length == Sha256Digest.Digits)];
    }

    /// <summary>Writes the line that tells a question without answers from an emptied file.</summary>
    public void Begin() => Append(new("paid", 0, []));

    /// <summary>Returns null if the file is damaged or has lost answers.</summary>
    public AnswerBook? Open()
    {
        long written = Tally is { Exists: true } tally ? tally.Length : 0;
        NoisyAnswer[] lines = [.. JsonLines.Read(_path, PrivateJson.Default.NoisyAnswer)!];
        bool isWhole = lines.Length >= Math.Max(1, written)
            && lines.All(line => line is { Query: not null, Values: not null, Share: >= 0, TestShare: null or >= 0 });
        return isWhole ? new(lines, Append) : null;
    }

    private void Append(NoisyAnswer answer)
    {
        JsonLines.Append(_path, PrivateJson.Default.NoisyAnswer, answer);

        // The tally is only a lower bound for the lines, so it needs no flush.
        File.AppendAllText(Tally.FullName, ".");
    }
}
