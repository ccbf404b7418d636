using FedActors.Core;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using FedActors.Network.Joining;
using FedActors.Network.Wire;
using static FedActors.Network.Tests.Joining.Consortium;

namespace FedActors.Network.Tests.Joining;

public sealed class InvitationTests : IAsyncLifetime
{
    private Consortium _all = null!;
    private Invitation _invitation = null!;

    public async ValueTask InitializeAsync()
    {
        _all = await Start("berlin");
        _invitation = await Invite();
    }

    public ValueTask DisposeAsync() => _all.DisposeAsync();

    [Fact]
    public async Task An_invitation_works_once_survives_interruptions_and_leaves_no_secret_at_a_seed_node()
    {
        Assert.False(await Join(Invitation.Parse(_invitation.Line)));
        await _all.Run(0, isOn: false);
        Assert.Equal(_invitation, await Invite());
        Assert.True(await Answer());
        Assert.True(await Join(_invitation));
        Assert.Equal((PeerRole.Researcher, 200), (_all.Open("rita").Identity.Role, await _all.Call(_all.Open("rita"), 1)));
        await Refused(Reasons.InvitationUsed, Join(_invitation, "second"));
        await Assert.ThrowsAsync<MalformedInputException>(Answer);
        Assert.DoesNotMatch($"{_invitation.Secret}|PRIVATE KEY", string.Concat(_all.Documents));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Both_the_seed_node_and_the_authority_refuse_an_expired_or_withdrawn_invitation(bool isWithdrawn)
    {
        await Join(_invitation);
        await (isWithdrawn ? _all.Registrar.WithdrawAsync(_invitation, Token) : Task.CompletedTask);
        _all.Clock.Now += TimeSpan.FromHours(isWithdrawn ? 0 : 24);
        await Refused(Reasons.InvitationExpired, Join(_invitation));
        await Assert.ThrowsAsync<MalformedInputException>(Answer);
        Assert.Empty(_all.Federation.Authority.Read().Of("rita"));
    }

    [Fact]
    public async Task An_altered_invitation_is_refused_and_a_wrong_fingerprint_before_a_key_exists()
    {
        Assert.Throws<MalformedInputException>(() => Invitation.Parse(_invitation.Line[..^1]));
        await Assert.ThrowsAsync<MalformedInputException>(() => Join(_invitation with { Fingerprint = new string('A', 43) }));
        Assert.False(Directory.Exists(_all.KitOf("rita")));
        await Refused(Reasons.InvitationUnknown, Join(_invitation with { Role = PeerRole.Operator }));
        await Refused(Reasons.InvitationUnknown, Join(_invitation with { Name = "berlin" }));
        await Refused(Reasons.InvitationUnknown, Join(_invitation with { Expires = _invitation.Expires.AddDays(1) }));
        await Refused(Reasons.InvitationUnknown, Join(_invitation with { Secret = new string('0', 32) }));
    }

    [Fact]
    public async Task A_key_that_a_relay_substitutes_is_not_certified_and_the_invitation_stays_open()
    {
        await Join(_invitation);
        SigningRequest.Make(_all.KitOf("other"), "rita");
        string RequestOf(string kit) => File.ReadAllText(Path.Combine(_all.KitOf(kit), SigningRequest.FileName));
        JoinRequest changed = _invitation.RequestFor(RequestOf("rita")) with { SigningRequest = RequestOf("other") };
        await _all.Anonymous.JoinAsync(changed, Token);
        Assert.False(await Answer());
        await Refused(Reasons.InvitationRefused, _all.Anonymous.JoinAsync(changed, Token));
        Assert.Equal((false, true, true), (await Join(_invitation), await Answer(), await Join(_invitation)));
    }

    [Fact]
    public async Task Joining_is_limited_in_size_and_rate_without_hindering_members()
    {
        RelayClient seed = _all.Anonymous.Each.First();
        await Refused(Reasons.TooLarge, seed.JoinAsync(_invitation.RequestFor(new string('a', RelayPaths.JoinBytesMax)), Token));
        await Refused(Reasons.Malformed, seed.JoinAsync(new JoinRequest("x", "", ""), Token));
        await Refused(Reasons.Malformed, seed.JoinAsync(new JoinRequest(_invitation.Id.ToUpperInvariant(), "", ""), Token));
        for (int request = 3; request < 20; request++)
        {
            await seed.JoinAsync(_invitation.RequestFor(""), Token);
        }

        var limited = await Assert.ThrowsAsync<NoSeedException>(() => seed.JoinAsync(_invitation.RequestFor(""), Token));
        Assert.Contains(Reasons.RateLimited, limited.Message, StringComparison.Ordinal);
        await (seed with { Kit = _all.Open("berlin") }).FetchAsync(null, Token);
        _all.Clock.NextLook();
        await seed.FetchAsync(null, Token);
    }

    [Fact]
    public async Task Neither_an_anonymous_caller_nor_a_site_can_invite_or_publish()
    {
        foreach (RelayClient caller in (RelayClient[])[_all.Anonymous, _all.Anonymous with { Kit = _all.Open("berlin") }])
        {
            await Refused(Reasons.WrongRole, caller.InviteAsync(_invitation.Id, new(_invitation.Expires), Token));
            await Refused(Reasons.WrongRole, caller.PublishAsync(new(_all.Federation.Authority.SignAhead().Bulletin, []), Token));
        }
    }

    private Task<Invitation> Invite() => _all.Registrar.InviteAsync(PeerRole.Researcher, "rita", TimeSpan.FromDays(1), Token);

    private Task<bool> Answer() => _all.Registrar.AnswerAsync(_invitation, Token);

    private async Task<bool> Join(Invitation invitation, string kit = "rita") =>
        await (await Newcomer.BeginAsync(invitation, _all.KitOf(kit), null, _all.Clock, Token)).AskAsync(Token);

    private async Task Refused(string reason, Task request)
    {
        Assert.Equal(reason, (await Assert.ThrowsAsync<ProblemException>(() => request)).Problem.Reason);
        Assert.Contains($"Refused {reason}", _all.Log.Lines.Last(), StringComparison.Ordinal);
    }
}
