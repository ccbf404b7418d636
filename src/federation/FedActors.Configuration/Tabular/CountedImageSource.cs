namespace FedActors.Configuration.Tabular;

/// <summary>Leaves the scarce classes out of a folder of images. Each image counts as a person.</summary>
internal sealed class CountedImageSource : IExampleSource
{
    public IReadOnlyList<DataSource> Kinds { get; } = [DataSource.Pictures];

    public SiteExamples Load(FederationOptions run, string? dataDirectory)
    {
        string directory = ImageSource.DirectoryOf(run.Data, dataDirectory);
        ImageOptions options = ImageSource.OptionsOf(run.Data);
        if (!run.Data.HoldsAllSites || LabelledImages.CountByClass(directory, options) is not { } counts)
        {
            return Read(run, directory, options, run.Data.SchemaInForce?.Scarce);
        }

        var fit = new FitThreshold(run.Data.CellMin);
        SchemaLabel label = LabelledImages.Look(directory, options).Label;
        string[] ofFew = ScarceClasses.Check(directory, label, counts, fit);

        // A stated class keeps its output. The name of any other one comes from the images.
        bool areStated = options.Classes is not [];
        label = areStated ? label : label with { Classes = [.. label.Classes.Except(ofFew)] };
        var scarce = ScarceValues.Create(fit.PeopleMin, [.. ofFew.Select(name => new ScarceValue(Word: name))]);
        return Read(run, directory, ofFew is [] ? options : options with { Classes = label.Classes }, scarce) with
        {
            ScarceClasses = ScarceClasses.Report(label, ofFew, fit),
        };
    }

    private static SiteExamples Read(FederationOptions run, string directory, ImageOptions options, ScarceValues? scarce)
    {
        LabelledImages images = LabelledImages.Read(directory, options, run.ThreadCount);
        if (scarce is null)
        {
            return ImageSource.Divide(run, images);
        }

        var counts = new long[images.Classes.Count];
        foreach (int label in (int[])[.. images.Train.Labels, .. images.Test is { } test ? test.Labels : []])
        {
            counts[label]++;
        }

        bool[] isDropped = ScarceClasses.FindDropped(images.Schema with { Scarce = scarce }, counts);
        ExampleSet Keep(ExampleSet all) =>
            all.Subset([.. Enumerable.Range(0, all.Count).Where(image => !isDropped[all.Labels[image]])]);
        ExampleSet? tested = images.Test is { } own ? Keep(own) : null;
        return ImageSource.Divide(run, images with { Train = Keep(images.Train), Test = tested });
    }
}
