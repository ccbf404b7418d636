namespace FedActors.Reports.Views;

/// <summary>
/// The latest result of a local federation, whose tables have changed since. Only <c>up</c> can tell, so it leaves this in the
/// federation's folder for the seed node and the operator's commands.
/// </summary>
/// <param name="TrainsModel">False for an analysis, which cannot be retrained.</param>
internal sealed record OutdatedResult(string Run, bool TrainsModel, IReadOnlyList<string> Sites)
{
    public string Cause =>
        $"the result of run {Run} is outdated, because the table of {string.Join(", ", Sites)} has changed since";

    public string Remedy => TrainsModel
        ? $"`{new NextStep.Retrain().Render(Run)}` trains a model on the present tables"
        : "start the run again under a new name";

    /// <summary>Returns null unless the folder is a local federation with an outdated result.</summary>
    public static OutdatedResult? Find(string folder)
    {
        try
        {
            return File.ReadAllLines(PathIn(folder)) is [var run, var trains, .. var sites]
                ? new(run, trains == bool.TrueString, sites)
                : null;
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    public static void Withdraw(string folder) => DurableFile.Discard(PathIn(folder));

    public void Save(string folder) => ResultFiles.Write(PathIn(folder), string.Join('\n', [Run, $"{TrainsModel}", .. Sites]));

    private static string PathIn(string folder) => Path.Combine(folder, "outdated.txt");
}
