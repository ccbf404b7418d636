using System.Text.RegularExpressions;

namespace FedActors.Sites.Records;

/// <summary>The models that a site has taken home. The node writes them; commands and the site's page read them.</summary>
/// <param name="state">The node's state directory.</param>
internal sealed partial class ModelFolders(string state)
{
    private readonly string _directory = Path.Combine(state, "models");

    public ModelSpace Space => new(_directory);

    /// <summary>Returns all folders, oldest first.</summary>
    public IReadOnlyList<ModelFolder> List() => Directory.Exists(_directory)
        ? [.. Directory.GetDirectories(_directory).Select(ModelFolder.Read).OfType<ModelFolder>()
            .OrderBy(folder => folder.Record.Joined).ThenBy(folder => folder.Root, StringComparer.Ordinal)]
        : [];

    /// <summary>Returns the latest folder for each model of a run.</summary>
    public ModelFolder[] FindLatest(string run) =>
        [.. List().Where(folder => folder.Record.Run == run).GroupBy(folder => folder.Record.Analysis, (_, same) => same.Last())];

    /// <summary>Chooses the folder for a model, without writing it. A name that is taken gets a number.</summary>
    public ModelFolder Choose(ModelRecord record)
    {
        string name = record.Analysis is null ? record.Run : $"{record.Run}-{record.Analysis}";
        bool isPlain = PlainName().IsMatch(name) && !FileNames.IsReservedByWindows(name);
        string first = Path.Combine(_directory, isPlain ? name : FileNames.Distinct(name)), root = first;
        for (int number = 2; !IsFree(root, record); number++)
        {
            root = $"{first}.{number}";
        }

        return new ModelFolder(root, record);
    }

    private static bool IsFree(string root, ModelRecord wanted) => !Path.Exists(root)
        || (ModelFolder.Read(root)?.Record is { Stage: ModelStage.Awaited or ModelStage.Refused } known
            && (known.Run, known.Analysis) == (wanted.Run, wanted.Analysis));

    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9._-]{0,79}\z")]
    private static partial Regex PlainName();
}
