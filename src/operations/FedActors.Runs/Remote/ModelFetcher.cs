namespace FedActors.Runs.Remote;

/// <summary>Downloads a cluster's network, and the code that trained it. An interrupted download of a network resumes.</summary>
internal sealed class ModelFetcher(ClusterConnection cluster, CancellationToken cancellation)
{
    /// <summary>Writes the trained tensors, the frozen tensors of the run's initial model, and the model's card.</summary>
    public void SaveNetwork(ModelPlace network, string file)
    {
        using var files = new ResultFiles();
        AddNetwork(files, network, file);
        files.Commit();
    }

    /// <summary>Like <see cref="SaveNetwork"/>, but leaves the commit to the caller.</summary>
    /// <returns>The path at which the model can be read until then.</returns>
    public string AddNetwork(ResultFiles files, ModelPlace network, string file)
    {
        ModelCard card = FetchCard(network) ?? AcceptBareTensors(network, file);
        string trained = Download(network, file);
        string? initial = network.Whole is { } digest ? Download(network with { Digest = digest }, file) : null;
        try
        {
            return files.Add(file, content =>
            {
                if (initial is null)
                {
                    card.CopyTo(trained, content);
                    return;
                }

                (ModelRest rest, TensorFile tensors) = (ModelRest.Of(new WeightsFile(initial)), TensorFile.Open(trained));
                cluster.Messages.WarnAll(rest.ListDisputes(tensors));
                rest.Join(tensors, card.ToNotes()).Write(content.Write);
            });
        }
        finally
        {
            DurableFile.Discard(trained);
            DurableFile.Discard(initial ?? trained);
        }
    }

    /// <summary>Extracts the code that a run brought into a new folder. It runs none of that code.</summary>
    public (ModelPlace Network, CodeArchive Code) SaveCode(string run, string folder)
    {
        ModelPlace network = cluster.AskPatiently(client => client.ModelAsync(run, round: null, cancellation), cancellation);
        Sha256Digest? named = Sha256Digest.ReadName(FetchCard(network)?.Code ?? "");
        if (named is not { } digest
            || cluster.AskPatiently(client => FindCodeAsync(client, digest), cancellation) is not { } code)
        {
            throw new MalformedInputException(
                $"run {run}", "the seed nodes have no code of this run. If the sites have installed it, ask one for a copy.");
        }

        code.ExtractTo(folder, isDurable: true);
        return (network, code);
    }

    private static ModelCard BeginCard(ModelPlace network) => new()
    {
        RunId = network.RunId, Round = network.Round, Partial = network.Partial,
        NeedsSiteStatistics = network.NeedsSiteStatistics == true,
    };

    /// <summary>A file in another format, such as ONNX, counts too.</summary>
    private static bool HoldsUsableModel(string file)
    {
        if (PathStatus.IsStream(file) || new FileInfo(file) is not { Exists: true, Length: > 0 })
        {
            return false;
        }

        try
        {
            using FileStream content = DurableFile.OpenRead(file);
            return SafetensorsReader.ReadNotes(content, file).Keys
                .Any(note => note.StartsWith("fedactors.", StringComparison.Ordinal));
        }
        catch (MalformedInputException)
        {
            return true;
        }
    }

    private string Download(ModelPlace model, string beside) =>
        cluster.AskPatiently(client => client.DownloadBesideAsync(model, beside, cancellation), cancellation);

    /// <summary>Returns null if the store lacks the run's settings, as it does for the runs of the first releases.</summary>
    private ModelCard? FetchCard(ModelPlace network)
    {
        try
        {
            using JsonDocument columns = cluster.AskPatiently(
                client => client.SchemaAsync(network.RunId, AdminJson.Default.JsonDocument, cancellation), cancellation);
            return cluster.Module.CompleteCard(BeginCard(network), columns.RootElement);
        }
        catch (Exception error) when (Reply.Classify(error) is ReplyKind.MissingRoute)
        {
            return null;
        }
    }

    private ModelCard AcceptBareTensors(ModelPlace network, string file)
    {
        string lack = $"the seed nodes have no schema of run {network.RunId}";
        if (HoldsUsableModel(file))
        {
            throw new MalformedInputException(file, $"{lack}, so this model would be replaced by tensors that cannot predict. "
                + "It is unchanged. Save the tensors elsewhere.");
        }

        cluster.Messages.Note($"{lack}; the model file contains only the tensors.");
        return BeginCard(network);
    }

    private async Task<CodeArchive?> FindCodeAsync(SeedClient client, Sha256Digest digest)
    {
        DirectoryInfo scratch = Directory.CreateTempSubdirectory("fedactors-code-");
        try
        {
            string file = Path.Combine(scratch.FullName, "code.tar");
            await client.DownloadAsync(digest, file, CodeArchive.BytesMax, cancellation);
            return CodeArchive.Open(file, digest);
        }
        catch (ProblemException error) when (error.Problem is { Retryable: false, Reason: Reasons.UnknownBlob })
        {
            return null;
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }
}
