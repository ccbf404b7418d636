using System.Security.Cryptography.X509Certificates;
using FedActors.Core.Projects;

namespace FedActors.Sites.Terms;

/// <summary>What a member of a project asks the sites for. Seed nodes relay it, but can neither make nor change it.</summary>
/// <param name="Project">The project as JSON, which keeps its own serialisation rules.</param>
/// <param name="Expires">When sites that have not accepted the run yet stop accepting it.</param>
internal sealed record SignedRequest(string Federation, string Project, string By, DateTimeOffset Expires, RunDescription Run)
{
    /// <summary>Applies to analyses. A newcomer can join a training run until its project ends.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromDays(30);

    /// <summary>The signer's certificate, once <see cref="Verify"/> has succeeded.</summary>
    [JsonIgnore]
    public byte[]? Certificate { get; private init; }

    [JsonIgnore]
    public Project Terms => Core.Projects.Project.FromJson(Project);

    private static ReadOnlySpan<byte> Label => "fedactors run request 1\n"u8;

    /// <summary>Identifies the request. The signature cannot, because anyone can turn one ECDSA signature into another.</summary>
    public string Digest() =>
        $"{Sha256Digest.Of(JsonSerializer.SerializeToUtf8Bytes(this, AgreementJson.Default.SignedRequest))}";

    /// <summary>Returns the request as a <see cref="SignedText"/>.</summary>
    public string Sign(X509Certificate2 certificate) =>
        SignedText.Sign(Label, JsonSerializer.SerializeToUtf8Bytes(this, AgreementJson.Default.SignedRequest), certificate);

    /// <summary>
    /// Returns null unless a member of the enclosed project has signed the text. That project may be unapproved.
    /// </summary>
    public static SignedRequest? Verify(string text)
    {
        try
        {
            return SignedText.Open(Label, text) is var (body, raw, key)
                && JsonSerializer.Deserialize(body, AgreementJson.Default.SignedRequest) is { } request
                && request.Terms.People.Contains(new ProjectMember(request.By, key))
                ? request with { Certificate = raw } : null;
        }
        catch (Exception error) when (error is FormatException or JsonException)
        {
            return null;
        }
    }

    /// <summary>
    /// Whether a seed node's description asks for what was signed. The seed node settles the cohort and the quorum, and may add
    /// masks. It may also continue analyses under a new name with fewer sites, which the site's ledger of requests limits.
    /// </summary>
    public bool Permits(RunDescription asked)
    {
        bool continues = asked.Run != Run.Run && asked is { Study.Privacy: null, Sites: not null }
            && StemOf(asked.Run) == StemOf(Run.Run);
        RunDescription settled = Run with
        {
            Run = continues ? asked.Run : Run.Run, RequestedBy = continues ? asked.RequestedBy : By, Signed = asked.Signed,
            Sites = Run.Sites is null || (continues && asked.Sites!.All(Run.Sites.Contains)) ? asked.Sites : Run.Sites,
            Study = continues && ContinuesTrees(asked.Study!) ? Run.Study! with { Analyses = asked.Study!.Analyses } : Run.Study,

            // Commands of earlier releases sign no code. The seed node then adds the file's name, which only restricts the run.
            Method = Run.Method with { Code = Run.Method.Code ?? (asked.Method.Code is { Archive: null } named ? named : null) },
            Protection = Run.Protection with
            {
                Cohort = asked.Protection.Cohort, UploadsMin = asked.Protection.UploadsMin, Masks = asked.Protection.Masks,
                IsMasked = Run.Protection.IsMasked || asked.Protection.IsMasked,
            },
        };
        return settled.Digest() == asked.Digest();
    }

    private static string StemOf(string run) => run.TrimEnd([.. "-0123456789"]);

    /// <summary>Whether the plan differs only in starting from the trees grown so far, and in adding no more.</summary>
    private bool ContinuesTrees(StudyPlan asked)
    {
        static IEnumerable<(string, string)> Others(StudyPlan plan) => plan.Analyses[0].Settings
            .Where(setting => setting.Key is not ("from" or "count"))
            .SelectMany(setting => setting.Value, (each, value) => (each.Key, value));
        static long? CountOf(StudyPlan plan) => !plan.Analyses[0].Settings.TryGetValue("count", out IReadOnlyList<string>? count)
            ? new ModelOptions().Trees.Count : count is [var text]
                && long.TryParse(text, CultureInfo.InvariantCulture, out long number) ? number : null;
        return asked.TrainsTrees && Run.Study is { TrainsTrees: true } signed && Others(asked).SequenceEqual(Others(signed))
            && CountOf(asked) <= CountOf(signed);
    }
}
