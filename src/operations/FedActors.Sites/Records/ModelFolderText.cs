namespace FedActors.Sites.Records;

/// <summary>Describes a site's models for its commands and its page.</summary>
internal static class ModelFolderText
{
    public static IEnumerable<string> ListLines(ModelFolder folder)
    {
        if (folder.FindModel() is { } model)
        {
            yield return $"{model} (the {SettingType.Kebab(folder.Kind)} model)";
        }

        if (folder.ListChoices().Select(choice => choice.File).ToArray() is [_, _, ..] choices)
        {
            yield return $"Beside it: {string.Join(", ", choices.Except([folder.ModelFile]).Select(Path.GetFileName))}";
        }

        if (DescribeLack(folder) is { } lack)
        {
            yield return lack;
        }
    }

    /// <summary>Says how much room the models take, and warns if little is left. It is empty if there is no model.</summary>
    /// <param name="models">The folders, oldest first.</param>
    public static IEnumerable<string> DescribeSpace(ModelSpace space, IEnumerable<ModelFolder> models) =>
        models.LastOrDefault(folder => folder.FindModel() is not null) is { } latest
            ? new[] { space.Describe(), space.FindShortage(latest) }.OfType<string>()
            : [];

    /// <summary>Says what the folder still lacks, or returns null.</summary>
    public static string? DescribeLack(ModelFolder folder) => folder.Record.Problem ?? folder.Record.Stage switch
    {
        ModelStage.Awaited => "The node fetches the model when the run has ended and a seed node answers.",
        ModelStage.Received => "The node is building this site's model. If it has been stopped, it continues at its next start.",
        _ => folder.FindModel() is null ? $"{folder.ModelFile} has been removed." : null,
    };
}
