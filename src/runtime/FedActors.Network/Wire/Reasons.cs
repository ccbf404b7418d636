namespace FedActors.Network.Wire;

/// <summary>
/// The stable reason codes for refusals. Programs branch on these codes instead of the detail text.
/// docs/reference/refusals.md explains each code and its remedy.
/// </summary>
internal static class Reasons
{
    public const string NotLeader = "not-leader";
    public const string NoLeader = "no-leader";
    public const string ColumnsFirst = "columns-first";
    public const string ScoresFirst = "scores-first";
    public const string UnsupportedVersion = "unsupported-version";
    public const string Superseded = "superseded";
    public const string DialReplaced = "dial-replaced";
    public const string RunEnded = "run-ended";
    public const string NotInCohort = "not-in-cohort";
    public const string NoResult = "no-result";
    public const string UnknownRun = "unknown-run";
    public const string Overloaded = "overloaded";
    public const string ShuttingDown = "shutting-down";
    public const string CertificateExpired = "certificate-expired";
    public const string CertificateNotYetValid = "certificate-not-yet-valid";
    public const string CertificateRevoked = "certificate-revoked";
    public const string InvitationUnknown = "invitation-unknown";
    public const string InvitationUsed = "invitation-used";
    public const string InvitationExpired = "invitation-expired";
    public const string InvitationRefused = "invitation-refused";
    public const string StalePublication = "stale-publication";
    public const string WrongRole = "wrong-role";
    public const string WrongFederation = "wrong-federation";
    public const string Malformed = "malformed";
    public const string UnknownType = "unknown-type";
    public const string TooLarge = "too-large";
    public const string NotFound = "not-found";
    public const string StoreUnavailable = "store-unavailable";
    public const string InternalError = "internal-error";
    public const string NotSelected = "not-selected";
    public const string StaleRound = "stale-round";
    public const string FutureRound = "future-round";
    public const string OffsetMismatch = "offset-mismatch";
    public const string DigestMismatch = "digest-mismatch";
    public const string BadTensors = "bad-tensors";
    public const string BadSettings = "bad-settings";
    public const string TooManyRuns = "too-many-runs";
    public const string Truncated = "truncated";
    public const string TrailingBytes = "trailing-bytes";
    public const string SecondUpdate = "second-update";
    public const string NoRound = "no-round";
    public const string SpoolFull = "spool-full";
    public const string UploadReplaced = "upload-replaced";
    public const string UnknownBlob = "unknown-blob";
    public const string ModelNotKept = "model-not-kept";
    public const string RangeNotSatisfiable = "range-not-satisfiable";
    public const string MethodNotAllowed = "method-not-allowed";
    public const string BadLength = "bad-length";
    public const string TooSlow = "too-slow";
    public const string RateLimited = "rate-limited";
    public const string SiteNumberTaken = "site-number-taken";

    /// <summary>
    /// Whether a refusal is routine and indicates no fault. Examples include a seed node that is starting, stopping or on
    /// standby; a late update; an ended run; a replaced connection; an interrupted upload; and a request for a model that is no
    /// longer kept.
    /// </summary>
    public static bool IsOrdinary(string reason) => reason is NotLeader or NoLeader or ColumnsFirst or ScoresFirst or NotInCohort or NoResult
        or NoRound or ShuttingDown or StaleRound or RunEnded or Superseded or DialReplaced or UnknownBlob
        or UploadReplaced or OffsetMismatch;

    public static int StatusOf(string reason) => reason switch
    {
        Malformed or UnknownType or UnsupportedVersion or DigestMismatch or Truncated or TrailingBytes or BadLength => 400,
        CertificateExpired or CertificateNotYetValid or CertificateRevoked or WrongRole or WrongFederation or NotSelected or NotInCohort
            or SiteNumberTaken => 403,
        NotFound or UnknownBlob or UnknownRun => 404,
        MethodNotAllowed => 405,
        InvitationUnknown or InvitationUsed or InvitationExpired or InvitationRefused => 403,
        StalePublication => 409,
        TooSlow => 408,
        Superseded or DialReplaced or OffsetMismatch or FutureRound or SecondUpdate or UploadReplaced or TooManyRuns or NoResult => 409,
        StaleRound or RunEnded or ModelNotKept => 410,
        TooLarge => 413,
        RangeNotSatisfiable => 416,
        NotLeader => 421,
        BadTensors or BadSettings => 422,
        Overloaded or RateLimited => 429,
        NoLeader or ColumnsFirst or ScoresFirst or NoRound or ShuttingDown or StoreUnavailable or SpoolFull => 503,
        _ => 500,
    };
}
