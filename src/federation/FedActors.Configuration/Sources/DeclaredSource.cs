namespace FedActors.Configuration.Sources;

/// <summary>
/// Stands for examples that this process does not read, because the sites hold them or the user's code loads them. The settings
/// give their shape.
/// </summary>
internal sealed class DeclaredSource : IExampleSource
{
    private static readonly PictureShape AnyPicture = new(3, 32, 32);

    public IReadOnlyList<DataSource> Kinds { get; } = [DataSource.Declared, DataSource.None];

    /// <summary>Whether the shape of images is unknown until the sites report it. A placeholder is used until then.</summary>
    public static bool IsToldBySites(FederationOptions run) =>
        run is { SitesAgreeOnColumns: true, Data: { SchemaInForce: null, Declared: { Features: 1, Picture.Count: 0 } } };

    public InputShape FindShape(FederationOptions run)
    {
        if (run.Data.SchemaInForce is { } schema)
        {
            return InputShape.Of(schema);
        }

        DeclaredOptions declared = run.Data.Declared;
        PictureShape? picture = IsToldBySites(run) ? AnyPicture : PictureShape.Of(declared.Picture);
        return new(declared.Features, declared.Classes, Targets: declared.Classes == 0 ? 1 : 0, picture?.ToArray());
    }

    public SiteExamples? Load(FederationOptions run, string? dataDirectory) => run.Data.Source == DataSource.None
        ? null
        : throw new MalformedInputException(
            "data.source = declared",
            "this source only describes the data and contains no examples; it is meant for a seed node, because the sites "
            + "hold the data. Choose another data.source, or set training.synthetic = true to generate updates instead of "
            + "training. For a run file from fedactors init, give its folder to fedactors simulate.");
}
