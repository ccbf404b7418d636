namespace FedActors.Federation.Code;

/// <summary>
/// Names the file in which an adapter records what a Flower server or an NVFlare job asks of its clients. With it, a site needs
/// neither the server's code nor the server's data.
/// </summary>
internal static class ServerRecord
{
    /// <summary>The file in an archive. The adapter looks for it beside the code.</summary>
    public const string FileName = "fedactors-server.json";

    /// <summary>Returns the file for installed code. Its name has the code's digest, so an edit makes it obsolete.</summary>
    public static string PathIn(string kit, LocalCode code) =>
        Path.GetFullPath(Path.Combine(kit, $"server-{code.Code.Label}.json"));

    /// <summary>Returns the options that write a record. The server is its owner's code and needs its owner's files.</summary>
    public static TrainerOptions Writing(TrainerOptions trainer, string path) =>
        trainer with { ServerRecord = path, RecordsServer = true, Sandbox = new() };

    /// <summary>Adds the record that <c>init</c> has put into a site's kit, if there is one for this code.</summary>
    public static FederationOptions With(FederationOptions site, string kit, LocalCode? code) =>
        site.Model.Kind == ModelKind.Flower && code is not null && File.Exists(PathIn(kit, code))
            ? site with { Trainer = site.Trainer with { ServerRecord = PathIn(kit, code) } } : site;
}
