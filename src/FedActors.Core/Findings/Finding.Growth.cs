namespace FedActors.Core.Findings;

// Findings on sites that join a run after it has begun. They are raised when a site offers its columns.
[JsonDerivedType(typeof(WordsLeftOut), "words-left-out")]
[JsonDerivedType(typeof(SiteLeftOut), "site-left-out")]
[JsonDerivedType(typeof(NewcomerRefused), "newcomer-refused")]
[JsonDerivedType(typeof(GrowthAssumed), "growth-assumed")]
internal partial record Finding
{
    /// <summary>The model has not grown by a site's classes or categories. The finding never names them.</summary>
    public sealed record WordsLeftOut(string Site, string Reason, string Advice) : Note
    {
        public override string Describe() =>
            $"the model lacks classes or categories that {Site} has, because {Reason}. {Advice}.";
    }

    /// <summary>A site has connected while a model with fixed sites was being trained.</summary>
    public sealed record SiteLeftOut(string Site, string Advice) : Note
    {
        public override string Describe() =>
            $"{Site} has joined too late, because this run keeps the sites that it began with. {Advice}.";
    }

    /// <summary>A site's table or terms do not fit a study that has begun.</summary>
    public sealed record NewcomerRefused(string Site, string Reason) : Note
    {
        public override string Describe() => $"{Site} could not join the run: {Reason.TrimEnd('.')}.";
    }

    /// <summary>A simulated model knew a late site's words from the start, but a cluster's model would not gain them.</summary>
    public sealed record GrowthAssumed(string Site, string Reason, string Advice) : Note
    {
        public override string Describe() => $"the simulated model has the classes and categories that {Site} brings late. On a "
            + $"cluster it would lack them, because {Reason}. {Advice}.";
    }
}
