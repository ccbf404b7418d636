using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Joining;

/// <summary>The authority's side of joining and renewal. It runs where the root key is, and believes no seed node.</summary>
/// <param name="seeds">A client with an administrator's kit.</param>
internal sealed class Registrar(CertificateAuthority authority, RelayClient seeds, Action<string> warn)
{
    private const int MembersPerRequest = 50;

    private string Folder => Path.Combine(authority.Directory, "invitations");

    /// <summary>Signs the missing renewals, and hands them to the seed nodes with the roots and revocation lists.</summary>
    /// <returns>The publication, and the seed nodes that confirmed that it is in force.</returns>
    public async Task<(Publication Sent, List<string> Confirmed)> PublishAsync(int? days, CancellationToken stop)
    {
        Publication all = authority.SignAhead(days);
        var own = new KitUpdater(seeds.Kit!, seeds.Time, (text, isWarning) => (isWarning ? warn : null)?.Invoke(text));
        if (own.Kit.Validate(seeds.Time.GetUtcNow()) is not null && all.Renewals.TryGetValue(own.KeyId, out Renewal[]? renewals))
        {
            // The seed nodes take a publication only from a valid certificate.
            own.Apply(TrustUpdate.Of(all.Bulletin, renewals, seeds.Time.GetUtcNow()));
        }

        List<string> confirmed = [], failures = [];
        foreach (RelayClient seed in seeds.Each)
        {
            try
            {
                // Each seed node gets everything, because one that is being revoked may only pretend to store it.
                foreach (KeyValuePair<string, Renewal[]>[] part in all.Renewals.Chunk(MembersPerRequest))
                {
                    await seed.PublishAsync(new Publication(all.Bulletin, new(part), IsPartial: true), stop);
                }

                await seed.PublishAsync(new Publication(all.Bulletin, []), stop);
                confirmed.AddRange(seed.Seeds);
            }
            catch (Exception error) when (Reply.Classify(error) is not null)
            {
                failures.Add($"{seed.Seeds[0]} did not confirm: {error.Message}");
            }
        }

        failures.ForEach(warn);

        // The publication may have retired the root of the administrator's own certificate.
        using var renewal = new KitRenewal(own, seeds with { Seeds = confirmed });
        await renewal.RefreshAsync(stop);
        return confirmed.Count > 0 ? (all, confirmed) : throw new MalformedInputException(authority.Directory,
            "no seed node confirmed the renewals and revocations, so they are not in force. Fix that and repeat this command.");
    }

    /// <summary>Returns the open invitation for a name, or null.</summary>
    public Invitation? Find(string name) => SiteNames.IsName(name, PeerRole.Node) && File.Exists(FileOf(name))
        && Invitation.Parse(File.ReadAllText(FileOf(name))) is var found && seeds.Time.GetUtcNow() < found.Expires ? found : null;

    /// <summary>Opens an invitation, or resumes the open one for that name.</summary>
    public async Task<Invitation> InviteAsync(PeerRole role, string name, TimeSpan lifetime, CancellationToken stop)
    {
        (AuthorityIndex index, DateTimeOffset now) = (authority.Read(), seeds.Time.GetUtcNow());
        using X509Certificate2 root = X509Certificate2.CreateFromPem(index.Current.Certificate);
        var invitation = new Invitation(role, name, DateTimeOffset.FromUnixTimeSeconds((now + lifetime).ToUnixTimeSeconds()),
            Invitation.FingerprintOf(root), RandomNumberGenerator.GetHexString(32, lowercase: true),
            string.Join('+', seeds.Seeds));
        if (Find(name) is { } open)
        {
            invitation = open == invitation with { Expires = open.Expires, Secret = open.Secret } ? open
                : throw new ArgumentException($"'{name}' has an open invitation with another role, root or seed node. Withdraw "
                    + $"it with `fedactors revoke {name}`.");
        }
        else
        {
            IssueRules.Accept(index, new IssueOrder { Role = role, Name = name }, now);
        }

        await PublishAsync(null, stop);
        await seeds.InviteAsync(invitation.Id, new InvitationState(invitation.Expires), stop);
        Directory.CreateDirectory(Folder);
        SecretFile.WriteSecret(FileOf(name), invitation.Line);
        return invitation;
    }

    /// <summary>Answers the waiting request, if there is one. Returns whether the member now has a certificate.</summary>
    public async Task<bool> AnswerAsync(Invitation invitation, CancellationToken stop)
    {
        RequireOpen(invitation);

        // The answer is kept, so that an interrupted command delivers it later and never signs a second key.
        string kept = $"{FileOf(invitation.Name)}.{invitation.Id}";
        if (!File.Exists(kept))
        {
            InvitationState state = await seeds.InviteAsync(invitation.Id, new InvitationState(invitation.Expires), stop);
            if (state is not { Request: { } request, Refusal: null })
            {
                return false;
            }

            state = Decide(invitation, request);
            if (state.Refusal is { } reason)
            {
                warn($"refused a request for '{invitation.Name}', whose invitation stays open: {reason}");
                await seeds.InviteAsync(invitation.Id, state, stop);
                return false;
            }

            SecretFile.WriteSecret(kept, JsonSerializer.Serialize(state, RelayJson.Default.InvitationState));
        }

        await PublishAsync(null, stop);
        string answer = await File.ReadAllTextAsync(kept, stop);
        await seeds.InviteAsync(invitation.Id, JsonSerializer.Deserialize(answer, RelayJson.Default.InvitationState)!, stop);
        File.Delete(FileOf(invitation.Name));
        File.Delete(kept);
        return true;
    }

    /// <summary>Withdraws an invitation. That takes effect even if the seed nodes cannot be told.</summary>
    public Task WithdrawAsync(Invitation invitation, CancellationToken stop)
    {
        File.Delete(FileOf(invitation.Name));
        return seeds.InviteAsync(invitation.Id, new InvitationState(seeds.Time.GetUtcNow()), stop);
    }

    private void RequireOpen(Invitation invitation)
    {
        if (Find(invitation.Name) != invitation)
        {
            throw new MalformedInputException($"the invitation of '{invitation.Name}'", "it is expired, used or withdrawn.");
        }
    }

    private InvitationState Decide(Invitation invitation, JoinRequest request)
    {
        RequireOpen(invitation);
        var state = new InvitationState(invitation.Expires, request);
        try
        {
            var order =
                new IssueOrder { Role = invitation.Role, Name = invitation.Name, SigningRequest = request.SigningRequest };
            int sites = CountSites();
            return invitation.Authenticates(request)
                ? state with { Certificate = authority.Issue(order).Certificate, Sites = sites }
                : state with { Refusal = "The request was altered, or was not made with this invitation." };
        }
        catch (Exception error) when (error is ArgumentException or MalformedInputException)
        {
            // The details can name other members.
            warn(error.Message);
            return state with { Refusal = "The authority cannot certify this key. The operator was shown the reason." };
        }
    }

    private int CountSites() => authority.Read().Certificates
        .Where(each => each.Role == PeerRole.Node && each.IsInForce(seeds.Time.GetUtcNow())).Select(each => each.Name)
        .Union(new DirectoryInfo(Folder).GetFiles().Select(file => file.Name).Where(name => Find(name)?.Role == PeerRole.Node))
        .Count();

    private string FileOf(string name) => Path.Combine(Folder, name);
}
