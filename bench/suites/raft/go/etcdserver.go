//go:build etcdserver

package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"go.etcd.io/etcd/clientv3"
)

// etcd itself: a process for each node, with its log on disk, loaded with etcd's own client. Each simulated
// client writes its commands to its own key.

func init() {
	newCluster = func(s settings) cluster { return &etcdServers{settings: s} }
}

type etcdServers struct {
	settings  settings
	endpoints []string
	client    *clientv3.Client
	first     int64
	term      uint64
	counted   traffic
}

func (c *etcdServers) start() error {
	folder, err := os.MkdirTemp(c.settings.folder, "etcd-")
	if err != nil {
		return err
	}
	var members, peers []string
	for i := 1; i <= c.settings.nodes; i++ {
		c.endpoints = append(c.endpoints, "http://"+freeAddress())
		peers = append(peers, "http://"+freeAddress())
		members = append(members, fmt.Sprintf("node-%d=%s", i, peers[i-1]))
	}
	for i := range peers {
		name := fmt.Sprintf("node-%d", i+1)
		server := exec.Command("etcd", "--name", name, "--data-dir", filepath.Join(folder, name),
			"--listen-peer-urls", peers[i], "--initial-advertise-peer-urls", peers[i],
			"--listen-client-urls", c.endpoints[i], "--advertise-client-urls", c.endpoints[i],
			"--initial-cluster", strings.Join(members, ","))
		// Kills the server if this process ends for any reason.
		server.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		if err := server.Start(); err != nil {
			return err
		}
	}
	if err := c.connect(c.endpoints...); err != nil {
		return err
	}
	return c.awaitLeader()
}

func freeAddress() string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		panic(err)
	}
	defer listener.Close()
	return listener.Addr().String()
}

func (c *etcdServers) propose(client int, command []byte) (uint64, error) {
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	response, err := c.client.Put(ctx, fmt.Sprint("client-", client), string(command))
	if err != nil {
		return 0, err
	}
	if response.Header.RaftTerm != c.term {
		return 0, errLeaderLost
	}
	return uint64(response.Header.Revision - c.first), nil
}

func (c *etcdServers) stopLeader() { panic("failover is not measured with processes") }

// awaitLeader also leaves the client connected to the leader alone, as ours is. Otherwise two of three commands would go
// by way of a follower.
func (c *etcdServers) awaitLeader() error {
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	response, err := c.client.Get(ctx, "leader")
	if err != nil {
		return err
	}
	c.first = response.Header.Revision
	for _, endpoint := range c.endpoints {
		status, err := c.client.Status(ctx, endpoint)
		if err != nil {
			return err
		}
		if status.Leader == status.Header.MemberId {
			c.term = status.RaftTerm
			_ = c.client.Close()
			return c.connect(endpoint)
		}
	}
	return errLeaderLost
}

func (c *etcdServers) connect(endpoints ...string) (err error) {
	c.client, err = clientv3.New(clientv3.Config{Endpoints: endpoints, DialTimeout: waitTimeout})
	return err
}

// ledgers computes one ledger from all keys: each has the sequence number of its client's latest applied
// command. The revision must have grown by one for each command.
func (c *etcdServers) ledgers() []*ledger {
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	response, err := c.client.Get(ctx, "client-", clientv3.WithPrefix())
	if err != nil {
		panic(err)
	}
	l := newLedger(c.settings.clients)
	for _, pair := range response.Kvs {
		l.count += uint64(sequenceOf(pair.Value))
	}
	if l.count != uint64(response.Header.Revision-c.first) {
		l.disorder++
	}
	return []*ledger{l}
}

func (c *etcdServers) traffic() *traffic { return &c.counted }
