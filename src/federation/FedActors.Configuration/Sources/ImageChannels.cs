namespace FedActors.Configuration.Sources;

/// <summary>Decides whether a run reads grey images with one channel, if no setting says so. See decision 99.</summary>
internal static class ImageChannels
{
    /// <summary>
    /// Whether the run is free to use one channel. Initial weights may have been made for three, and a manual run keeps the
    /// results of earlier releases.
    /// </summary>
    /// <param name="grey">The run's inputs if it uses one channel.</param>
    public static bool AllowGrey(FederationOptions run, InputShape grey)
    {
        if (run.Model.MadeFor is { } madeFor)
        {
            return madeFor == $"{grey}";
        }

        return run.Data.Declared.Picture is [var channels, ..] ? channels == 1 : run is { IsAutomatic: true, Model.From: null };
    }

    /// <summary>Decides for one folder that this process divides among the sites. Real sites decide when they agree.</summary>
    public static FederationOptions Settle(FederationOptions run, string? dataDirectory)
    {
        SourceOptions data = run.Data;
        if (run.Site is not null || data is not { Source: DataSource.Pictures, SchemaInForce: null, Pictures.Grey: null })
        {
            return run;
        }

        string directory = ImageSource.DirectoryOf(data, dataDirectory);
        if (!ImageFolder.MayStayGrey(directory, data.Pictures))
        {
            return run;
        }

        ImageOptions grey = data.Pictures with { Grey = true };
        bool isAllowed = AllowGrey(run, InputShape.Of(LabelledImages.Look(directory, grey)));
        return isAllowed ? run with { Data = run.Data with { Pictures = grey } } : run;
    }
}
