namespace FedActors.Configuration.Sources;

/// <summary>Cuts text into examples whose label is the next character.</summary>
internal sealed class TextSource : IExampleSource
{
    public IReadOnlyList<DataSource> Kinds { get; } = [DataSource.Text];

    public SiteExamples Load(FederationOptions run, string? dataDirectory)
    {
        string path = dataDirectory ?? run.Data.Text.File ?? throw new MalformedInputException("data.text.file",
            "the setting is missing. Specify a text file or a folder of text files, or pass it with --data.");
        TextExamples text = TextExamples.Read(path, run.Data.Text);
        return ExampleDivision.HoldOutAndDeal(run, text.Examples, run.Data.TestShare, text.Keys) with
        {
            ClassNames = text.Alphabet.Names, Notes = text.Notes,
        };
    }
}
