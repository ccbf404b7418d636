namespace FedActors.Seed.Tabular.Briefs;

/// <summary>Deals with the sites that arrive while a run's rounds are under way. Called on the threads of requests.</summary>
internal interface INewcomers
{
    /// <summary>Takes a site's new classes and categories. The next <see cref="Brief"/> has the answer.</summary>
    void Hear(PeerIdentity node, WordOffer offer)
    {
    }

    /// <summary>Takes a site's description of its table. The next <see cref="Brief"/> has the answer.</summary>
    void Hear(PeerIdentity node, SiteTable table)
    {
    }

    /// <summary>Completes an announcement that is about to be sent to one site.</summary>
    RunBrief Brief(string site, RunBrief brief);
}
