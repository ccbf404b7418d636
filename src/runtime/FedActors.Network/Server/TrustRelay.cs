using System.Text.Json.Serialization.Metadata;

namespace FedActors.Network.Server;

/// <summary>
/// Keeps what the authority and newcomers send each other in the store that all seed nodes share. It holds no signing key and
/// no invitation's secret. Every method blocks on the store.
/// </summary>
/// <param name="find">Reads a document by kind and name.</param>
/// <param name="replace">Writes a document (kind, name, expected body, new body) unless it has changed.</param>
internal sealed class TrustRelay(
    KitUpdater own, TimeProvider time, Func<string, string, string?> find, Func<string, string, string?, string, bool> replace)
{
    private const string Bulletins = "bulletin", Current = "current", Renewals = "renewals", Invitations = "invitation";

    private Publication? _imported;

    /// <summary>Brings the store up to date from this seed node's own kit, and the kit from the store.</summary>
    public void Refresh()
    {
        own.ApplyLocal();
        TrustUpdate update = UpdateFor(own.KeyId);
        if (own.ReadCarried() is { } carried && (update.Bulletin is null || !ReferenceEquals(carried, _imported)))
        {
            Import(carried, Authentic(update.Bulletin));
            (_imported, update) = (carried, UpdateFor(own.KeyId));
        }

        own.Apply(update);
    }

    public TrustUpdate UpdateFor(string? key)
    {
        TrustBulletin? bulletin = Read(find(Bulletins, Current), RelayJson.Default.TrustBulletin);
        TrustBundle inForce = own.Kit.Anchors.Bundle;
        return TrustUpdate.Of(bulletin, key is null ? [] : RenewalsOf(key), time.GetUtcNow()) with
        {
            RevocationList = (long)inForce.Number,
            Revocations = inForce.ListsPem is var lists && lists != bulletin?.Revocations ? lists : null,
        };
    }

    /// <summary>Installs a member's revocation lists if they are later than this seed node's.</summary>
    public TrustUpdate Accept(RevocationOffer offer)
    {
        own.InstallLists("the offered revocation lists", offer.Revocations);
        return new TrustUpdate(null, RevocationList: (long)own.Kit.Anchors.Bundle.Number);
    }

    /// <summary>Stores a publication. If this returns, the publication is in force at this seed node.</summary>
    public TrustUpdate Publish(Publication publication)
    {
        RequireNotOlder(publication.Bulletin.Verify(own.Kit.Anchors.Roots[0]), own.Kit.Anchors.Bundle);
        Store(publication);
        return publication.IsPartial || own.Apply(UpdateFor(own.KeyId)) is not { } failure ? new TrustUpdate(null)
            : throw new WireException(Reasons.InternalError, $"{own.Kit.Identity} cannot update its kit: {failure}");
    }

    /// <summary>Opens an invitation or records the authority's answer, and returns the invitation's state.</summary>
    public InvitationState Invite(string id, InvitationState state) => Change(Invitations, id, RelayJson.Default.InvitationState,
        stored => state.Request is null && stored is not null ? stored with { Expires = state.Expires } : state);

    /// <summary>Records a request. Only the request that was granted can be repeated, in case its answer was lost.</summary>
    public InvitationState Join(JoinRequest request) =>
        Change(Invitations, request.Invitation, RelayJson.Default.InvitationState, stored => After(stored, request));

    /// <exception cref="WireException">The invitation is unknown, used or expired.</exception>
    public void RequireOpen(string id) =>
        After(Read(find(Invitations, id), RelayJson.Default.InvitationState), new JoinRequest("", "", ""));

    private InvitationState After(InvitationState? stored, JoinRequest request) => stored switch
    {
        null => throw new WireException(Reasons.InvitationUnknown,
            "This invitation was altered or never issued. Copy the whole line again."),
        { Certificate: not null } => stored.Request == request ? stored : throw new WireException(Reasons.InvitationUsed,
            "This invitation has already been used. If you did not use it, tell the operator at once."),
        _ when time.GetUtcNow() >= stored.Expires => throw new WireException(Reasons.InvitationExpired,
            $"This invitation expired or was withdrawn at {stored.Expires:u}. Ask the operator for a new one."),
        { Refusal: { } reason } when stored.Request == request => throw new WireException(Reasons.InvitationRefused, reason),
        _ => new InvitationState(stored.Expires, request),
    };

    private Renewal[] RenewalsOf(string key) => Read(find(Renewals, key), RelayJson.Default.RenewalArray) ?? [];

    /// <summary>Stores those parts of the kit's publication that are later than the store's.</summary>
    private void Import(Publication carried, TrustBundle? stored)
    {
        // A kit no longer accepts the bulletin that it was issued with once it has a later root.
        bool isCurrent = Authentic(carried.Bulletin) is { } bundle && (stored is null || !TrustBulletin.IsOlder(bundle, stored));
        Store(new Publication(carried.Bulletin, carried.Renewals.Where(pair => RenewalsOf(pair.Key) is not [.., var last]
            || (isCurrent && pair.Value.LastOrDefault()?.NotAfter > last.NotAfter)).ToDictionary(), IsPartial: !isCurrent));
    }

    private void Store(Publication publication)
    {
        foreach ((string key, Renewal[]? renewals) in publication.Renewals)
        {
            Change(Renewals, key, RelayJson.Default.RenewalArray, _ => renewals?.All(each => each is not null) == true ? renewals
                : throw new WireException(Reasons.Malformed, "A renewal is null."));
        }

        if (!publication.IsPartial)
        {
            Change(Bulletins, Current, RelayJson.Default.TrustBulletin, stored =>
            {
                RequireNotOlder(publication.Bulletin.Parse(), Authentic(stored) ?? publication.Bulletin.Parse());
                return publication.Bulletin;
            });
        }
    }

    /// <summary>Any seed node can write to the store, so a bulletin there counts only with the authority's signature.</summary>
    private TrustBundle? Authentic(TrustBulletin? stored)
    {
        try
        {
            return stored?.Verify(own.Kit.Anchors.Roots[0]);
        }
        catch (Exception error) when (error is MalformedInputException or CryptographicException)
        {
            return null;
        }
    }

    private static void RequireNotOlder(TrustBundle next, TrustBundle present)
    {
        if (TrustBulletin.IsOlder(next, present))
        {
            throw new WireException(Reasons.StalePublication, "The seed node has a later revocation list. If the authority was "
                + "restored from a backup, run `fedactors provision publish --restored`.");
        }
    }

    private T Change<T>(string kind, string name, JsonTypeInfo<T> type, Func<T?, T> change)
    {
        while (true)
        {
            string? stored = find(kind, name);
            T next = change(Read(stored, type));
            string body = JsonSerializer.Serialize(next, type);
            if (body == stored || replace(kind, name, stored, body))
            {
                return next;
            }
        }
    }

    /// <summary>A damaged document counts as absent, so that the next publication replaces it.</summary>
    private T? Read<T>(string? json, JsonTypeInfo<T> type)
    {
        try
        {
            return json is null ? default : JsonSerializer.Deserialize(json, type);
        }
        catch (JsonException)
        {
            own.Warn("A renewal, revocation list or invitation in the store is damaged. Run `fedactors provision publish`.");
            return default;
        }
    }
}
