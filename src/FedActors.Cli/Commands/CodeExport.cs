namespace FedActors.Cli.Commands;

/// <summary><c>model export --format code</c>: fetches the code that trained a run's model. It runs none of it.</summary>
internal static class CodeExport
{
    public static void Write(ParseResult parsed, string folder)
    {
        if (Path.Exists(folder))
        {
            throw new UsageException($"--to is {folder}, which exists. Specify a new folder for the code.");
        }

        using ClusterConnection cluster = ClusterConnection.Open(parsed);
        string run = cluster.RunOf(parsed);
        ModelPlace place = cluster.Ask(client => client.ModelAsync(run, null));
        Sha256Digest? named = Sha256Digest.ReadName(cluster.Ask(client => ClusterCard.OfAsync(client, place)).Code ?? "");
        CodeArchive code = (named is { } digest ? cluster.Ask(client => FetchAsync(client, digest)) : null)
            ?? throw new MalformedInputException(
                $"run {run}", "the seed nodes have no code of this run. If the sites have installed it, ask one for a copy.");
        code.ExtractTo(folder);
        if (parsed.WantsJson)
        {
            JsonAnswer.Print(place, AdminJson.Default.ModelPlace);
            return;
        }

        Console.Out.WriteLine(Screen.Printable($"{Path.Combine(folder, code.Entry.File)}: code {code.Digest} of run {run}"));
    }

    private static async Task<CodeArchive?> FetchAsync(SeedClient client, Sha256Digest digest)
    {
        DirectoryInfo scratch = Directory.CreateTempSubdirectory("fedactors-code-");
        try
        {
            string file = Path.Combine(scratch.FullName, "code.tar");
            await client.DownloadAsync(digest, file, CodeArchive.BytesMax, CancellationToken.None);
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
