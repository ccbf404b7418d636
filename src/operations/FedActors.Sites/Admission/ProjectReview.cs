using System.Security.Cryptography.X509Certificates;
using FedActors.Core.Projects;

namespace FedActors.Sites.Admission;

/// <summary>The steps of a <see cref="RunReview"/> for a run whose request a researcher of its project has signed.</summary>
internal sealed class ProjectReview(SiteContext site, NodeOptions options, RunDescription run, SignedRequest request)
{
    private readonly (ProjectMember Person, DateTimeOffset Since) _signer = SignerOf(request);

    public Project Terms { get; } = request.Terms;

    public string By => request.By;

    /// <summary>Null once the signer's certificate is revoked. A run may outlast that certificate's expiry.</summary>
    public CodeSigner? Signer => site.VerifySigner(request.Certificate, _signer.Since) is { } name && name == By
        ? new(Terms.Name, _signer.Person)
        : null;

    /// <summary>Whether close questions are flagged or put to the steward, instead of losing rows.</summary>
    public bool IsExact => Terms.CloseQuestions != CloseQuestionRule.HoldBack;

    /// <summary>The steward's present decision, which a withdrawal or the end date changes at once.</summary>
    public Verdict? Verdict => site.Projects.VerdictOn(Terms, site.Time.GetUtcNow());

    private SignedRuns Ledger => site.Ledgers.Signed(options);

    /// <summary>Makes the checks that need no data. Returns null if the site treats the run as one without a project.</summary>
    public static ProjectReview? Open(SiteContext site, NodeOptions options, RunDescription? run, out RunRefusal? refusal)
    {
        if (run?.Signed is not { } text)
        {
            refusal = !options.Rules.RequiresProject ? null : Refuse(
                "the site takes only signed runs of approved projects (node.policy.require-project); set project in the run file");
            return null;
        }

        if (SignedRequest.Verify(text) is not { } request || request.Federation != site.Federation || !request.Permits(run))
        {
            refusal = Refuse("the run is not what a researcher of its project has signed");
            return null;
        }

        var review = new ProjectReview(site, options, run, request);
        if ((refusal = review.Validate()) is not null)
        {
            return review;
        }

        if (review.Terms.IsOptional && !options.Rules.RequiresProject && !site.Projects.HasDecided(review.Terms.Name))
        {
            return null;
        }

        site.Projects.Offer(review.Terms);
        return review;
    }

    /// <summary>Checks the columns that the run reads without naming them. The seed node is not told their names.</summary>
    public RunRefusal? ValidateColumns(SiteRequest asked) => Terms.Columns is null ? null
        : asked.Columns is not { } read
            ? Refuse($"the project {Terms.Name} lists columns, but the site's data are not its own table")
        : Terms.ColumnOutside(run, asked.Label is { } label ? read.Append(label) : read) is null ? null
        : Refuse($"the run would read a column that the project {Terms.Name} does not cover; set data.columns and data.label");

    /// <summary>Describes the earlier questions that used the rows with these digests.</summary>
    public IEnumerable<string> QuestionsOn(IEnumerable<string> digests) => digests.SelectMany(rows =>
        Ledger.QuestionsOn(rows, except: run.Run).DefaultIfEmpty(site.Ledgers.Studies(options).LastOn(rows) is { } study
            ? $"run {study.Run} (columns {string.Join(", ", study.Columns)})" : "a run without a project")).Distinct();

    /// <summary>Uses up the request, unless a concurrent run has just done so.</summary>
    public RunRefusal? Accept(SiteRequest asked, ulong[]? rows)
    {
        string question = (run.Data.Where is { } filter ? $"rows where {filter}" : "all rows")
            + (asked.Columns is { } columns ? $"; columns {ShownText.Shorten(string.Join(", ", columns), 200)}" : "");
        lock (Ledger)
        {
            if (Ledger.Refusal(request, run, site.Time.GetUtcNow()) is { } used)
            {
                return Refuse(used);
            }

            Ledger.Accept(new(request.Digest(), run.Run, By,
                question) { Sites = run.Sites, Rows = rows is null ? null : RowHistory.Digest(rows) });
            return null;
        }
    }

    public void End(RunOutcome outcome) => Ledger.End(request, run.Run, outcome);

    /// <summary>Returns null while an approval is in force.</summary>
    public SiteDecision? Objection() => Verdict switch
    {
        Records.Verdict.Approved => null,
        null => new() { Decision = Acceptance.Waiting, Flaw = $"the project {Terms.Name} requires approval at the site" },
        var refused => new()
        {
            Decision = Acceptance.Declined, Cause = DeclineCause.Rejected,
            Flaw = $"the project {Terms.Name} " + (Terms.HasEnded(site.Time.GetUtcNow()) ? "has ended"
                : refused == Records.Verdict.Rejected ? "was rejected at the site" : "is no longer approved at the site")
                + (Terms.IsOptional ? $"; to ask without it, set project = {Project.None}" : ""),
        },
    };

    private static RunRefusal Refuse(string why) => new(DeclineCause.Policy, why, why);

    private static (ProjectMember, DateTimeOffset) SignerOf(SignedRequest signed)
    {
        using X509Certificate2 signer = X509CertificateLoader.LoadCertificate(signed.Certificate!);
        return (new ProjectMember(signed.By, KeyDigest.Of(signer)), signer.NotBefore.AddSeconds(1));
    }

    /// <summary>A revocation refuses only new runs.</summary>
    private string? SignerProblem() => Ledger.HasAccepted(request, run.Run) || Signer is not null
        ? null : $"the certificate with which {By} has signed is revoked, or is not from the federation's authority";

    private RunRefusal? Validate()
    {
        try
        {
            return options.SiteName is { } own && !Terms.HasSite(own)
                ? new(DeclineCause.NotListed, "it is not in the run's project", "this site is not in the run's project")
                : (Terms.Excess(run, options.Federation.Methods, site.Time.GetUtcNow())
                    ?? Ledger.Refusal(request, run, site.Time.GetUtcNow()) ?? SignerProblem()) is { } problem
                    ? Refuse(problem) : null;
        }
        catch (Exception error) when (error is FormatException or AnalysisException)
        {
            return Refuse($"the run's settings are invalid: {error.Message.TrimEnd('.')}");
        }
    }
}
