namespace FedActors.Sites.Code;

/// <summary>The latest error of each run's code. It can quote rows, so it stays here until the steward releases it.</summary>
internal sealed class CodeFailures(string state)
{
    public const string LogKind = "failure";
    private const int RunsMax = 200;

    private readonly Lock _gate = new();
    private readonly string _directory = Path.Combine(state, "code", "failures");

    /// <summary>Returns lines that are safe to display, or null if the run's code has not failed.</summary>
    public string[]? Find(string run) => File.Exists(PathOf(run)) ? DurableFile.ReadAllText(PathOf(run)).Split('\n') : null;

    public void Keep(string run, string details)
    {
        using Lock.Scope turn = _gate.EnterScope();
        foreach (FileInfo old in
            Directory.CreateDirectory(_directory).GetFiles().OrderBy(file => file.LastWriteTimeUtc).SkipLast(RunsMax - 1))
        {
            old.Delete();
        }

        string[] lines = FailureText.MakePrintable(details.TrimEnd().ReplaceLineEndings("\n").Split('\n'));
        DurableFile.Write(PathOf(run), string.Join('\n', lines));
    }

    private string PathOf(string run) => Path.Combine(_directory, $"{Sha256Digest.Of(Encoding.UTF8.GetBytes(run))}.txt");
}
