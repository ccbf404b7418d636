namespace FedActors.Runs.Remote;

/// <summary>Downloads a cluster's network, and the code that trained it. An interrupted download of a network resumes.</summary>
internal sealed class ModelFetcher(ClusterConnection cluster, CancellationToken cancellation)
{
    /// <summary>Writes the trained tensors, the frozen tensors of the run's initial model, and the model's card.</summary>
    public void SaveNetwork(ModelPlace network, string file)
    {
        ModelCard card = FetchCard(network);
        if (network.Whole is not { } initialDigest)
        {
            Download(network, file);
            card.CopyTo(file, file);
            return;
        }

        string trained = $"{file}.trained", initial = $"{file}.first";
        Download(network, trained);
        Download(network with { Digest = initialDigest }, initial);
        ModelRest.Of(new WeightsFile(initial)).Join(TensorFile.Open(trained), card.ToNotes()).Save(file);
        File.Delete(initial);
        File.Delete(trained);
    }

    /// <summary>Extracts the code that a run brought into a new folder. It runs none of that code.</summary>
    public (ModelPlace Network, CodeArchive Code) SaveCode(string run, string folder)
    {
        ModelPlace network = cluster.Ask(client => client.ModelAsync(run, round: null, cancellation));
        Sha256Digest? named = Sha256Digest.ReadName(FetchCard(network).Code ?? "");
        if (named is not { } digest || cluster.Ask(client => FindCodeAsync(client, digest)) is not { } code)
        {
            throw new MalformedInputException(
                $"run {run}", "the seed nodes have no code of this run. If the sites have installed it, ask one for a copy.");
        }

        code.ExtractTo(folder);
        return (network, code);
    }

    private void Download(ModelPlace model, string file) => cluster.Ask(client => client.ExportAsync(model, file, cancellation));

    private ModelCard FetchCard(ModelPlace network) => cluster.Ask(async client =>
    {
        var known = new ModelCard { RunId = network.RunId, Round = network.Round, Partial = network.Partial };
        try
        {
            using JsonDocument columns = await client.SchemaAsync(network.RunId, AdminJson.Default.JsonDocument, cancellation);
            return ClusterModel.CompleteCard(known, columns.RootElement, cluster.Messages.Note);
        }
        catch (ProblemException)
        {
            cluster.Messages.Note($"the seed nodes run an earlier release and do not provide the schema of run {network.RunId}; "
                + "the model file contains only the tensors.");
            return known;
        }
    });

    private async Task<CodeArchive?> FindCodeAsync(SeedClient client, Sha256Digest digest)
    {
        DirectoryInfo scratch = Directory.CreateTempSubdirectory("fedactors-code-");
        try
        {
            string file = Path.Combine(scratch.FullName, "code.tar");
            await client.DownloadAsync(digest, file, CodeArchive.BytesMax, cancellation);
            return CodeArchive.Open(file, digest);
        }
        catch (ProblemException error) when (!error.Problem.Retryable)
        {
            return null;
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }
}
