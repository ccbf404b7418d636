namespace FedActors.Configuration.Options;

/// <summary>Turns one kind of data into the sites' examples, or into their shape if this process does not hold them.</summary>
internal interface IExampleSource
{
    /// <summary>The values of <c>data.source</c> that select this source.</summary>
    IReadOnlyList<DataSource> Kinds { get; }

    /// <summary>Returns the shape that the settings give the examples; null if only the examples tell it.</summary>
    InputShape? FindShape(FederationOptions run) => null;

    /// <summary>Reads or generates the examples, and divides them among the sites.</summary>
    /// <param name="dataDirectory">Overrides the configured location of the files; null uses the configuration.</param>
    /// <returns>Null if the trainers load their own examples, or need none.</returns>
    /// <exception cref="MalformedInputException">The data is missing, damaged, or cannot be divided as configured.</exception>
    SiteExamples? Load(FederationOptions run, string? dataDirectory);

    /// <summary>Says where the labels are, for an error about their classes.</summary>
    /// <returns>The file or setting, and the words that stand before "3 classes".</returns>
    (string Place, string Holder) LocateLabels(FederationOptions run, string? dataDirectory) =>
        ($"data.source = {run.Data.Source.ToString().ToLowerInvariant()}", "the data have");
}
