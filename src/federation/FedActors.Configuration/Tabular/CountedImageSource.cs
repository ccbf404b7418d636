namespace FedActors.Configuration.Tabular;

/// <summary>
/// Leaves the scarce classes out of a folder that holds the images of all sites. Each image counts as a person. A site's own
/// folder is read as it is, because the agreed classes have passed a site's threshold.
/// </summary>
internal sealed class CountedImageSource : IExampleSource
{
    private readonly ImageSource _images = new();

    public IReadOnlyList<DataSource> Kinds => _images.Kinds;

    public SiteExamples Load(FederationOptions run, string? dataDirectory)
    {
        string directory = ImageSource.DirectoryOf(run.Data, dataDirectory);
        ImageOptions options = ImageSource.OptionsOf(run.Data);
        if (!run.Data.HoldsAllSites || LabelledImages.CountByClass(directory, options) is not { } images)
        {
            return _images.Load(run, dataDirectory);
        }

        var fit = new FitThreshold(run.Data.CellMin);
        SchemaLabel label = LabelledImages.Look(directory, options).Label;
        string[] ofFew = PooledClasses.Check(directory, label, images, fit);
        if (ofFew is [])
        {
            return _images.Load(run, dataDirectory);
        }

        options = options with { Classes = [.. label.Classes.Except(ofFew)] };
        return _images.Load(run with { Data = run.Data with { Pictures = options } }, dataDirectory) with
        {
            ScarceClasses = [new Finding.ScarceClass(label.Name, Class: null, fit.PeopleMin)],
        };
    }
}
