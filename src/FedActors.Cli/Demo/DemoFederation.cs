namespace FedActors.Cli.Demo;

/// <summary>The settings of the demo's run and nodes, as <c>path=value</c>.</summary>
internal static class DemoFederation
{
    public const string Run = "demo", Mlp = "mlp", Cnn = "cnn";
    public const string Description = "Five sites want to read drawn digits, but each has images of only two or three.";

    /// <remarks>
    /// The schema lists all digits, because the model needs outputs for those that only the late site has. The number of rounds
    /// is out of reach, so that the run cannot end before its story on a slow machine, and the dashboard predicts no end.
    /// </remarks>
    public static string[] RunSettings(string model) =>
    [
        $"name={Run}",
        $"description={HoconText.Quoted(Description)}",
        "run={ rounds = 1000000, cohort = all, members-min = 4, uploads-min = 3, deadline = auto, deadline-min = 250 ms }",
        "training.automatic=true",
        model == Cnn ? "model={ kind = cnn, layers = [conv 8 3x3, pool 2, dense 64] }" : "model={ kind = mlp, hidden = [64] }",
        $"data={{ source = declared, centres = {DemoSite.All.Count} }}",
        $"data.schema={{ label = {LabelledImages.Label}, picture = [1, {DrawnDigits.Side}, {DrawnDigits.Side}], "
            + $"classes = [{string.Join(", ", DemoFolder.Classes.Select(HoconText.Quoted))}] }}",
    ];

    public static FederationOptions OptionsOf(string model) =>
        TabularSettings.Reader.ReadText(HoconText.Lines(RunSettings(model)), "the demo's settings");

    public static string[] NodeSettings(DemoSite site, DemoFolder folder) =>
    [
        "data.source=pictures",
        $"data.pictures={{ grey = true, directory = {HoconText.Quoted(Path.GetFullPath(folder.ImagesOf(site.Name)))} }}",
        $"node.emulate.speed={site.Speed}",
    ];
}
