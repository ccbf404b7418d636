namespace FedActors.Configuration.Sources;

/// <summary>Reads images from one folder for each class, or from the files of CIFAR.</summary>
internal sealed class ImageSource : IExampleSource
{
    public IReadOnlyList<DataSource> Kinds { get; } = [DataSource.Pictures];

    /// <summary>
    /// Returns the image options. If the sites have agreed on a schema, the classes and the image size are taken from that
    /// schema.
    /// </summary>
    public static ImageOptions OptionsOf(SourceOptions data) =>
        data.SchemaInForce is { Picture: { } shape, Label.Classes: var classes }
            ? data.Pictures with { Classes = classes, Size = [shape.Height, shape.Width], Grey = shape.Channels == 1 }
            : data.Pictures;

    /// <exception cref="MalformedInputException">No directory is configured or passed as an argument.</exception>
    public static string DirectoryOf(SourceOptions data, string? given = null) => given ?? data.Pictures.Directory
        ?? throw new MalformedInputException("data.pictures.directory", "the setting is missing. Specify the image folder, "
            + "which has one subfolder per class, or pass it with --data.");

    public SiteExamples Load(FederationOptions run, string? dataDirectory) =>
        Divide(run, LabelledImages.Read(DirectoryOf(run.Data, dataDirectory), OptionsOf(run.Data), run.ThreadCount));

    /// <summary>Only the user knows which shades matter, and all sites and predictions must stretch the same ones.</summary>
    public static void RequireContrast(ModelOptions model, string? sliver, string source = "data.pictures.directory")
    {
        if (sliver is { } shades && !model.IsKnownToSites)
        {
            throw new MalformedInputException(source, $"the 16-bit images have only the shades {shades}, from which a built-in "
                + "model learns nothing. Stretch the files to the full range, in the same way at all sites, or train your own "
                + "network, which can scale its inputs.");
        }
    }

    /// <summary>Holds out the test images, and deals the others to the sites.</summary>
    public static SiteExamples Divide(FederationOptions run, LabelledImages data)
    {
        SiteExamples divided = ExampleDivision.HoldOutAndDeal(run, data.Train, data.Test is null ? run.Data.TestShare : 0);
        return divided with
        {
            Test = data.Test ?? divided.Test, ClassNames = data.Classes, Schema = data.Schema, Notes = data.Notes,
            FileWarnings = data.Warnings, Sliver = data.Sliver,
        };
    }
}
