namespace FedActors.Cli.Local;

/// <summary>Chooses one size for the sites' images, and reads them as their nodes would.</summary>
internal static class InitImages
{
    // The default CNN has 8 million parameters at this size, and grows with the number of pixels.
    private const int SideMax = 64;

    /// <summary>
    /// Returns the setting for the most frequent image size, reduced to <see cref="SideMax"/>, unless the user stated a size.
    /// A user's own network or weights receive images that all have one size unchanged.
    /// </summary>
    public static string[] SizeSetting(InitPlan plan)
    {
        ImageOptions options = OptionsOf(plan, plan.Sites[0], plan.Run.Data.SchemaInForce);
        if (options.Size.Count > 0)
        {
            return [];
        }

        bool keepsSingleSize = plan.Run.Model is { IsKnownToSites: true } or { From: not null };

        // If no image is readable, Describe reports that.
        return ChooseSize(plan.Sites, options, keepsSingleSize) is [var height, var width]
            ? [$"data.pictures.size=[{height}, {width}]"]
            : [];
    }

    /// <summary>
    /// Returns the most frequent height and width, reduced to <see cref="SideMax"/>; empty if no image is readable.
    /// </summary>
    public static int[] ChooseSize(IEnumerable<InitSite> sites, ImageOptions options, bool keepsSingleSize)
    {
        (int Height, int Width)[] sizes = [.. sites.SelectMany(site => SizesOf(site.File!, options)).CountBy(size => size)
            .OrderByDescending(same => same.Value).ThenBy(same => same.Key).Select(same => same.Key)];
        if (sizes is not [var (height, width), ..])
        {
            return [];
        }

        double scale = sizes.Length == 1 && keepsSingleSize ? 1 : Math.Min(1, (double)SideMax / Math.Max(height, width));
        return [(int)Math.Max(1, Math.Round(height * scale)), (int)Math.Max(1, Math.Round(width * scale))];
    }

    public static string Explain(PictureShape shape) => $"Images are read as {shape} (channels, height, width). To change that, "
        + "use --set 'data.pictures.size=[H,W]' or --set data.pictures.grey=" + (shape.Channels == 1 ? "false." : "true.");

    /// <summary>Returns the description that the site's node will send to the seed node.</summary>
    public static SiteTable Describe(InitPlan plan, InitSite site)
    {
        ImageOptions options = OptionsOf(plan, site, plan.Run.Data.SchemaInForce);
        return SiteTable.Of(LabelledImages.Look(site.File!, options), LabelledImages.CountByClass(site.File!, options),
            statesClasses: options.Classes is not [], plan.NodeOf(site).Rules.CellMin) with
        {
            IsGrey = ImageFolder.MayStayGrey(site.File!, options),
        };
    }

    /// <summary>Returns the number of images that the run will use at a site, and warns about the files that it skips.</summary>
    public static long Check(InitPlan plan, InitSite site, Schema schema)
    {
        LabelledImages images = LabelledImages.Read(site.File!, OptionsOf(plan, site, schema), Environment.ProcessorCount);
        if (plan.HasRun)
        {
            ImageSource.RequireContrast(plan.Run.Model, images.Sliver, site.File!);
        }

        // The first note is a summary.
        ErrorLine.Warn(images.Notes.Skip(1).Concat(images.Warnings).Select(note => $"site {site.Name}: {note}."));
        return images.Train.Count + (images.Test?.Count ?? 0);
    }

    private static ImageOptions OptionsOf(InitPlan plan, InitSite site, Schema? schema) =>
        ImageSource.OptionsOf(plan.NodeOf(site).Federation.Data with { AgreedSchema = schema });

    private static IEnumerable<(int Height, int Width)> SizesOf(string folder, ImageOptions options) =>
        CifarFiles.Find(folder)?.ShapeFor(options) is { } shape ? [(shape.Height, shape.Width)]
        : ImageFolder.SizesIn(folder, options);
}
