using System.Text.Json;
using FedActors.Analyses.SavedModels.Inference;
using FedActors.Analyses.SiteModels;

namespace FedActors.Sites.Records;

/// <summary>
/// The folder with one run's model at a site. Each file is written atomically, and the record last, so that a node can repeat
/// an interrupted stage. Nothing changes a complete folder.
/// </summary>
internal sealed record ModelFolder(string Root, ModelRecord Record)
{
    private const string RecordName = "record.json";

    /// <summary>The model that the site should use.</summary>
    public string ModelFile => Path.Combine(Root, SavedModel.FileName);

    public string GlobalFile => Record.IsCombinable || Record.IsPersonalised ? Locate(SiteModelKind.Global) : ModelFile;

    /// <summary>Which of the site's models <see cref="ModelFile"/> is.</summary>
    public SiteModelKind Kind => Record.IsPersonalised
        ? SiteModelKind.Personalised
        : FindResult()?.Result.Assessment?.Recommended ?? SiteModelKind.Global;

    /// <summary>Whether a running node is still working on this folder.</summary>
    public bool IsPending => Record is { Stage: ModelStage.Awaited or ModelStage.Received, Problem: null };

    private string RowsFile => Path.Combine(Root, "rows.json");

    private string ResultFile => Path.Combine(Root, "result.json");

    private string ComparisonFile => Path.Combine(Root, "comparison.json");

    /// <summary>Returns null if the folder has no record. A damaged record becomes the folder's problem.</summary>
    public static ModelFolder? Read(string root)
    {
        string path = Path.Combine(root, RecordName);
        try
        {
            ModelRecord? record = JsonSerializer.Deserialize(DurableFile.ReadAllBytes(path), AgreementJson.Default.ModelRecord);
            return new ModelFolder(root, record ?? throw new JsonException());
        }
        catch (IOException error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (JsonException)
        {
            var damaged = new ModelRecord(Path.GetFileName(root), ModelStage.Complete, File.GetLastWriteTimeUtc(path));
            return new ModelFolder(root, damaged with { Problem = $"{path} is damaged. Restore it, or delete it." });
        }
    }

    /// <summary>Returns the best file that the folder has so far, or null.</summary>
    public string? FindModel() => Array.Find([ModelFile, GlobalFile], File.Exists);

    /// <summary>Returns the files among which <see cref="ModelFile"/> was chosen.</summary>
    public IEnumerable<(SiteModelKind Kind, string File)> ListChoices() => Enum.GetValues<SiteModelKind>()
        .Select(kind => (Kind: kind, File: LocateChoice(kind)))
        .Where(choice => File.Exists(choice.File));

    /// <inheritdoc cref="SiteResults.Find"/>
    public SiteResult? FindResult() =>
        Record.Stage == ModelStage.Complete && File.Exists(ResultFile) ? SiteResults.Read(ResultFile) : null;

    /// <exception cref="MalformedInputException">The file is damaged.</exception>
    public ComparisonTerms? FindComparisonTerms()
    {
        try
        {
            return File.Exists(ComparisonFile)
                ? JsonSerializer.Deserialize(DurableFile.ReadAllBytes(ComparisonFile), AgreementJson.Default.ComparisonTerms)
                : null;
        }
        catch (JsonException)
        {
            throw new MalformedInputException(ComparisonFile, "this file is damaged. Restore it.");
        }
    }

    public void SaveComparisonTerms(ComparisonTerms terms) =>
        Write(ComparisonFile, JsonSerializer.SerializeToUtf8Bytes(terms, AgreementJson.Default.ComparisonTerms));

    /// <param name="recall">See <see cref="EarlierSiteModel.Recall"/>.</param>
    public EarlierSiteModel ReadAsEarlier(Func<TestRowsOf, RowPast> recall) => new(
        Record.Run, DurableFile.ReadAllBytes(ModelFile), File.Exists(RowsFile) ? DurableFile.ReadAllBytes(RowsFile) : null,
        recall);

    public ModelFolder Save(ModelRecord record)
    {
        DurableFile.CreateDirectory(Root);

        // A run's first task waits for the first record.
        DurableFile.Replace(
            Path.Combine(Root, RecordName), file => JsonSerializer.Serialize(file, record, AgreementJson.Default.ModelRecord),
            isDurable: record.Stage != ModelStage.Awaited);
        return this with { Record = record };
    }

    public ModelFolder Complete(SiteModel built)
    {
        var result = new SiteResult(Record.Run, built.Result);
        byte[]?[] files = [built.Global, built.Own, built.Combined, built.ColumnRecord, built.Recommended];
        new ModelSpace(Path.GetDirectoryName(Root)!).RequireRoom(files.Sum(file => file?.LongLength ?? 0));
        Write(GlobalFile, built.Global);
        Write(Locate(SiteModelKind.Own), built.Own);
        Write(Locate(SiteModelKind.Combined), built.Combined);
        Write(RowsFile, built.ColumnRecord);
        Write(ResultFile, JsonSerializer.SerializeToUtf8Bytes(result, SiteResults.Json.SiteResult));
        Write(ModelFile, built.Recommended);
        return Save(Record with { Stage = ModelStage.Complete, Problem = null });
    }

    private static void Write(string path, byte[]? content)
    {
        if (content is null)
        {
            // An interrupted attempt on other rows may have written it.
            File.Delete(path);
            return;
        }

        DurableFile.Replace(path, file => file.Write(content));
    }

    private string LocateChoice(SiteModelKind kind) => kind switch
    {
        SiteModelKind.Global => GlobalFile,
        SiteModelKind.Personalised when Record.IsPersonalised => ModelFile,
        _ => Locate(kind),
    };

    private string Locate(SiteModelKind kind) => Path.Combine(Root, $"{SettingType.Kebab(kind)}.safetensors");
}
